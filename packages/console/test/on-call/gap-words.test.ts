import { expect, test } from 'vitest';
import { gapWords } from '../../src/recipients/gap-words.ts';
import { shiftTime } from '../../src/recipients/times.ts';

test('a gap has the reader’s time, and a rotation’s name', () => {
  const from = '2027-01-04T08:00:00.000Z';
  const gap = {
    summary: '2 monitors page nobody on call from 2027-01-04 08:00 UTC',
    remedy: 'Add rotation:primary to `alerts`.',
    from,
    fix: { recipient: 'rotation:primary', name: 'Day & $& night' },
  };
  expect(gapWords(gap)).toEqual({
    summary: `2 monitors page nobody on call from ${shiftTime(from)}`,
    remedy: 'Add Day & $& night to `alerts`.',
  });
});
