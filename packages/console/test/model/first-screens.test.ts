import { DAY_MS, HOUR_MS, MINUTE_MS } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { fittedGrid } from '../../src/model/bars.ts';
import { refusalWords } from '../../src/model/field-words.ts';
import { countStates } from '../../src/model/monitor-filter-and-sort.ts';
import { nameFor } from '../../src/model/new-id.ts';
import { requiredText, withRequiredText } from '../../src/model/offers.ts';
import { headlineOf } from '../../src/overview/headline.ts';

const NOW_MS = Date.parse('2026-03-01T12:00:30Z');

test.each([
  ['24h', 0, '1m', 1],
  ['24h', 30 * MINUTE_MS, '1m', 31],
  ['24h', 5 * HOUR_MS, '5m', 61],
  ['24h', 9 * DAY_MS, '15m', 96],
  ['1h', 9 * DAY_MS, '1m', 60],
  ['30d', 99 * DAY_MS, '6h', 120],
  ['90d', 2 * DAY_MS, '1h', 49],
  ['90d', 99 * DAY_MS, '1d', 90],
] as const)('the bars of %s fit an age of %i ms', (range, ageMs, step, cells) => {
  expect(fittedGrid(range, NOW_MS - ageMs, NOW_MS)).toMatchObject({ step, cells });
});

test.each([
  ['http://localhost:8100/docs/pricing/', 'localhost:8100/docs/pricing'],
  ['https://ada:secret@shop.example/?token=secret#top', 'shop.example'],
  ['shop.example/@ada', 'shop.example/@ada'],
])('%s is named %s', (address, name) => {
  expect(nameFor(address)).toBe(name);
});

test.each([
  ['Create it first: PUT /v1/channels/ops.', 'Create it first.'],
  ['GET /v1/escalations lists them.', ''],
  [
    'End it (or POST /v1/maintenance/a/end), or wait. It is locked.',
    'End it, or wait. It is locked.',
  ],
  ['The target (a shop) answered: 503.', 'The target (a shop) answered: 503.'],
])('people do not read the routes in "%s"', (text, shown) => {
  expect(refusalWords({ hint: text }).hint).toBe(shown);
});

test('the required text is one assertion among others', () => {
  const both = withRequiredText('status == 200\nbody contains "a"\nsize > 1', 'say "hi" ');
  expect(both).toBe('status == 200\nbody contains "say \\"hi\\" "\nsize > 1');
  expect(requiredText(both)).toBe('say "hi" ');
  expect(withRequiredText(both, '')).toBe('status == 200\nsize > 1');
});

test('planned work is not counted as down', () => {
  const counts = countStates([{ state: 'down', planned: true }, { state: 'up' }]);
  expect(headlineOf(counts)).toEqual({ tone: 'maintenance', words: '1 monitor in maintenance' });
});
