import { expect, test } from 'vitest';
import { isReadDifferently, nextJobRun, nextRun } from '../src/cron.ts';

test.each([
  ['0 9 */2 * 1', 9, 3],
  ['0 9 8-14 * */3', 8, 4],
  ['0 9 1-31/2 * 1', 3, 3],
  ['0 9 */2 * *', 3, 3],
  ['0 9 * * 1', 9, 9],
])(
  'after Monday the 2nd, "%s" runs a job on day %i, and a window on day %i',
  (cron, job, window) => {
    const [schedule, afterMs] = [{ cron, timezone: 'UTC' }, Date.UTC(2026, 2, 2, 12)];
    expect(nextJobRun(schedule, afterMs)).toBe(Date.UTC(2026, 2, job, 9));
    expect(nextRun(schedule, afterMs)).toBe(Date.UTC(2026, 2, window, 9));
    expect(isReadDifferently(cron)).toBe(job !== window);
  },
);
