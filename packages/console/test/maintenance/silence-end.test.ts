import { expect, test } from 'vitest';
import { findEnd } from '../../src/maintenance/silence-end.ts';

const at = (hour: number) => `2030-01-01T${hour}:00:00.000Z`;

test.each([
  ['planned', null, at(14)],
  ['early', at(13), at(13)],
  ['cancelled', at(11), at(11)],
])('a silence is listed with its real end: %s', (how, endedAt, end) => {
  expect(findEnd({ from: at(12), until: at(14), endedAt })).toEqual({ at: end, how });
});
