import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Result } from '@trustmonitor/protocol';
import { expect, onTestFinished, test } from 'vitest';
import { OwnClock } from '../../src/vitals/own-clock.ts';

const NOW = Date.UTC(2026, 11, 1);
const YEAR = 365 * 86_400_000;

async function steppedAgent() {
  const folder = await mkdtemp(join(tmpdir(), 'tm-own-clock-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  let wallMs = NOW;
  const machine = { wall: () => wallMs, monotonic: () => 0, uptime: () => 0, boot: () => 'one' };
  const clock = await OwnClock.open(folder, machine);
  await clock.compare(NOW);
  wallMs += YEAR;
  return { clock, restart: () => OwnClock.open(folder, machine) };
}

test('signs one of its own two times, whatever the coordinator claims', async () => {
  const { clock, restart } = await steppedAgent();
  await clock.compare(NOW - YEAR);
  expect([clock.now(), (await restart()).now()]).toEqual([NOW, NOW]);
  await clock.compare(NOW + YEAR);
  expect([clock.now(), clock.stepMs]).toEqual([NOW + YEAR, 0]);
});

test.each([
  ['2027-02-01T00:00:00.000Z', 'abstain'],
  ['2026-11-01T00:00:00.000Z', 'down'],
])(
  'in the wrong year, a certificate that ends at %s is a vote of %s',
  async (notAfter, outcome) => {
    const { clock } = await steppedAgent();
    const seen = {
      startedAt: new Date(NOW + YEAR).toISOString(),
      outcome: 'down',
      failure: { class: 'tls_cert_expired', attribution: 'target', detail: 'expired' },
      response: { certificates: [{ notAfter }] },
    };
    const startedAt = new Date(NOW).toISOString();
    expect(clock.correct([seen as Result])).toMatchObject([{ outcome, startedAt }]);
  },
);
