/** Periods for a reader in Berlin, where the clocks go back on 25 October 2026. */
import { execFileSync } from 'node:child_process';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { stepPeriod } from '../../src/model/period.ts';

beforeAll(() => void vi.stubEnv('TZ', 'Europe/Berlin'));
afterAll(() => void vi.unstubAllEnvs());

const NOW_MS = Date.parse('2027-01-10T12:00Z');
const days = (from: string, to: string) => ({
  fromMs: Date.parse(`${from}T00:00`),
  toMs: Date.parse(`${to}T00:00`),
});

test.each([
  ['2026-12-01', '2027-01-01', '2026-11-01'],
  ['2026-11-01', '2026-12-01', '2026-10-01'],
  ['2026-10-01', '2027-01-01', '2026-07-01'],
  ['2027-01-01', '2027-02-01', '2026-12-01'],
  ['2026-10-26', '2026-10-27', '2026-10-25'],
  ['2026-10-25', '2026-10-26', '2026-10-24'],
  ['2026-10-26', '2026-11-02', '2026-10-19'],
])('%s to %s steps back to %s, and forward again', (from, to, earlier) => {
  expect(stepPeriod(days(from, to), -1, NOW_MS)).toEqual(days(earlier, from));
  expect(stepPeriod(days(earlier, from), 1, NOW_MS)).toEqual(days(from, to));
});

test.each([
  ['00:48', '01:08', '25 Oct, 02:48 CEST to 02:08 CET'],
  ['00:38', '00:48', '25 Oct, 02:38 to 02:48'],
])('%s to %s UTC on the day of the change is headed "%s"', (from, to, heading) => {
  const [fromMs, toMs] = [from, to].map((clock) => Date.parse(`2026-10-25T${clock}Z`));
  // In a process of its own, because the formats take the zone when their module loads.
  const script = `import { describePeriod } from './model/period.ts';
    process.stdout.write(describePeriod({ fromMs: ${fromMs}, toMs: ${toMs} }, ${toMs}));`;
  const cwd = new URL('../../src', import.meta.url);
  expect(execFileSync(process.execPath, ['-e', script], { cwd, encoding: 'utf8' })).toBe(heading);
});
