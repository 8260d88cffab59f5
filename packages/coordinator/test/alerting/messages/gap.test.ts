import { expect, test } from 'vitest';
import { writeGap } from '../../../src/alerting/messages/kinds/gap.ts';

test.each([
  [-90_000, -30_000, /^Not watching from .*\(10m\): why$/],
  [15_000, 595_000, /^Not recording from .*\(10m\): why\. Checks .* heartbeats$/],
  [15_000, 420_000, /^Not recording .* heartbeats\. Not watching from .*00:07.* \(3m\)$/],
])('a gap leaves out the time in memory from %i to %i', (fromMs, toMs, summary) => {
  const now = {
    nowMs: 600_000,
    gapMs: 60_000,
    apiUrl: 'https://tm.example',
    inMemory: [{ fromMs, toMs }],
  };
  expect(writeGap(0, 'why', now).summary).toMatch(summary);
});
