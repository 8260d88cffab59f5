/** "Set schedule" for the selected monitors. */
import { expect, test } from 'vitest';
import { describeSchedule, writeSchedule } from '../../src/overview/schedule-change.ts';

const UNCHANGED = { interval: '', timeout: '', after: '', regions: [] };

test.each(['interval', 'timeout', 'after'])('%s needs a unit', (key) => {
  expect(() => writeSchedule({ ...UNCHANGED, [key]: ' 5' })).toThrow('write 5s or 5m.');
});

test('sends and names only what was given', () => {
  const schedule = { ...UNCHANGED, interval: '5m', regions: ['*'] };
  expect(writeSchedule(schedule)).toEqual({ interval: '5m', regions: ['*'] });
  expect(describeSchedule(schedule)).toBe('interval 5m, from all public regions');
});
