/** What `doctor` says of old programs and of backups. */
import type { SystemResource } from '../../src/index.ts';
import { expect, test } from 'vitest';
import { backupFindings } from '../../src/diagnosis/backup.ts';
import { versionFindings } from '../../src/diagnosis/versions.ts';

function warned(day: string, nats: string, postgres: string, node: string): string[] {
  const system = {
    at: `${day}T12:00:00.000Z`,
    broker: { version: nats },
    coordinator: { node },
    stored: { database: { version: postgres } },
  };
  return versionFindings(system as SystemResource).map(({ name }) => name);
}

test.each([
  ['2.9.10', true],
  ['2.10.27', true],
  ['2.11.17', true],
  ['2.12.15', true],
  ['2.14.2', true],
  ['2.14.3', false],
  ['2.15.0', false],
])('nats-server %s is warned of: %s', (version, isWarned) => {
  expect(warned('2026-01-01', version, '18.4', '24.1.0')).toEqual(isWarned ? ['NATS version'] : []);
});

test('PostgreSQL and Node.js are warned of from the day after their support ends', () => {
  expect(warned('2026-04-30', '2.14.5', '15.8 (Debian)', '20.19.0')).toEqual([]);
  expect(warned('2026-05-01', '2.14.5', '15.8 (Debian)', '20.19.0')).toEqual(['Node.js version']);
  expect(warned('2027-11-12', '2.14.5', '15.8 (Debian)', '99.0.0')).toEqual(['PostgreSQL version']);
});

test.each([
  [{}, 'ok', 'made 12h ago, 5 MB, read back, s3://b/x'],
  [{ isReadBack: false }, 'ok', 'not read back'],
  [{ isOnSameDisk: true }, 'warn', 'still on the same disk'],
  [{ at: '2026-01-07T00:00:00.000Z' }, 'warn', 'made 3d ago'],
])('a backup with %j: %s', (changes, level, seen) => {
  const made = { at: '2026-01-10T00:00:00.000Z', place: 's3://b/x', bytes: 5e6 };
  const last = { ...made, isReadBack: true, isOnSameDisk: false, ...changes };
  const system = { at: '2026-01-10T12:00:00.000Z', stored: { backup: { last, failure: null } } };
  expect(backupFindings(system as SystemResource)).toMatchObject([
    { level, seen: expect.stringContaining(seen) as string },
  ]);
});

test('a file that the last backup lacks is warned of', () => {
  const omitted = ['/var/lib/trustmonitor/link is not in the backup.'];
  const last = { at: '2026-01-10T00:00:00.000Z', place: 's3://b/x', bytes: 1, omitted };
  const system = { at: last.at, stored: { backup: { last, failure: null } } };
  expect(backupFindings(system as SystemResource)).toMatchObject([
    { level: 'ok' },
    { level: 'warn', seen: omitted[0] },
  ]);
});
