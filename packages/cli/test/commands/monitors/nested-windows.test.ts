/** Maintenance windows inside a monitor, while the lines around them come and go. On a real coordinator. */
import type { MaintenanceResource } from '@trustmonitor/protocol';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { testNetwork } from '../../../../coordinator/test/support/network.ts';
import { scratchFolder, tm } from '../../support/harness.ts';

const network = await testNetwork();
await network.start();
const env = { TM_URL: network.api.url, TM_TOKEN: await network.token() };

const inHours = (hours: number): string => new Date(Date.now() + hours * 3_600_000).toISOString();
const PAST = { from: inHours(-50), until: inHours(-49), reason: 'past' };
const RUNNING = { from: inHours(-1), until: inHours(2), reason: 'running' };
const LATER = { from: inHours(50), until: inHours(51), reason: 'later' };
const WEEKLY = { cron: '0 3 * * 0', duration: '1h', timezone: 'UTC', reason: 'weekly' };
const DAILY = {
  ...WEEKLY,
  cron: `0 ${new Date().getUTCHours()} * * *`,
  duration: '4h',
  reason: 'daily',
};
const OTHER_HOUR = { ...WEEKLY, cron: `0 ${(new Date().getUTCHours() + 12) % 24} * * *` };

async function run(...args: string[]) {
  const ran = await tm(args, { env });
  expect(ran.code, ran.stderr).toBe(0);
  return ran;
}

/** Also checks that nothing is left to do. */
async function apply(id: string, maintenance: readonly object[], ...flags: string[]) {
  const file = join(await scratchFolder(), 'm.yaml');
  const monitors = [{ id, url: 'https://shop.example/', enabled: false, maintenance }];
  await writeFile(file, JSON.stringify({ apiVersion: 'trustmonitor/v1', owner: id, monitors }));
  const applied = await run('apply', file, ...flags);
  expect((await run('plan', file, ...flags)).stderr).toMatch(/Plan: \d+ unchanged\./);
  return applied;
}

async function windowsOf(owner: string): Promise<MaintenanceResource[]> {
  const { data } = await network.api.get<{ data: MaintenanceResource[] }>('/v1/maintenance');
  return data.filter((one) => one.owner === owner);
}

test('one that was ended stays ended when a line above it is deleted', async () => {
  await apply('ended', [PAST, RUNNING]);
  await run('maintenance', 'end', 'ended-m2');
  await apply('ended', [RUNNING], '--prune');
  expect(await windowsOf('ended')).toMatchObject([{ id: 'ended-m2', state: 'over' }]);
});

test.each([
  ['deleted', [PAST, RUNNING, WEEKLY], [RUNNING, WEEKLY], ['m2 running', 'm3 weekly']],
  ['inserted', [RUNNING], [LATER, RUNNING], ['m1 running', 'm3 later']],
  ['swapped', [RUNNING, WEEKLY], [WEEKLY, RUNNING], ['m1 running', 'm2 weekly']],
  ['reworded', [PAST, LATER], [{ ...LATER, reason: 'new' }], ['m2 new']],
  ['extended', [PAST, LATER], [{ ...LATER, until: inHours(52) }], ['m2 later']],
  ['rewritten', [PAST, WEEKLY], [{ ...WEEKLY, duration: '2h', reason: 'new' }], ['m2 new']],
  ['replaced', [LATER], [WEEKLY], ['m1 weekly']],
  ['repeated', [LATER], [LATER, LATER], ['m1 later', 'm2 later']],
  ['named', [WEEKLY], [{ ...WEEKLY, id: 'named-m7' }], ['m1 weekly', 'm7 weekly']],
])('each keeps its id when lines are %s', async (id, before, after, expected) => {
  await apply(id, before);
  await apply(id, after);
  const found = (await windowsOf(id)).map((one) => `${one.id} ${one.reason}`);
  expect(found).toEqual(expected.map((one) => `${id}-${one}`));
});

test('an ended occurrence stays ended when its line is moved and rewritten', async () => {
  await apply('moved', [DAILY]);
  await run('maintenance', 'end', 'moved-m1');
  const { stderr } = await apply('moved', [
    OTHER_HOUR,
    { ...DAILY, duration: '5h', reason: 'new' },
  ]);
  expect(await windowsOf('moved')).toMatchObject([{ state: 'planned' }, { state: 'planned' }]);
  expect(stderr).not.toContain('holds alerts');
});

test.each([
  ['added', [], [RUNNING], 'running'],
  ['dropped', [RUNNING], [], 'running'],
  ['rescheduled', [DAILY], [OTHER_HOUR], 'daily'],
])('apply says that one holds alerts after it was %s', async (id, before, after, reason) => {
  await apply(id, before);
  const { stderr } = await apply(id, after);
  const said = [...stderr.matchAll(/(\S+) holds alerts until .*: (.*)/g)];
  expect(said.map((one) => one.slice(1))).toEqual([[`${id}-m1`, reason]]);
});

test('an owner is told of its window on a monitor that has left the file', async () => {
  await apply('left', [RUNNING]);
  const { stderr } = await apply('remaining', [], '--owner', 'left');
  expect(stderr.match(/\S+ holds alerts/g)).toEqual(['left-m1 holds alerts']);
});

test('a new owner is told of the window that the former one left', async () => {
  await apply('taken', [RUNNING]);
  const { stderr } = await apply('taken', [], '--owner', 'other', '--take-over');
  expect(stderr.match(/\S+ holds alerts/g)).toEqual(['taken-m1 holds alerts']);
});

test('one in the past is skipped with a warning', async () => {
  const { stderr } = await apply('mistyped', [LATER, PAST]);
  expect(stderr.match(/\S+: has passed/g)).toEqual([
    'monitors[0].maintenance[1].until: has passed',
  ]);
});

test('the list says when one was announced', async () => {
  await apply('listed', [LATER]);
  const { announcedAt } = (await windowsOf('listed'))[0]!.occurrences[0]!;
  const row = /^listed-m1 .*/m.exec((await run('maintenance')).stdout)?.[0];
  expect(row).toContain(announcedAt.slice(0, 19).replace('T', ' '));
});
