/** Rounds at a server whose rate limit our own requests may reach. */
import { expect, test } from 'vitest';
import { Monitor } from './monitor.ts';

const healthy = (mode: 'rotate' | 'all') => new Monitor({ mode }, 'a b c').play('up up up');
const listCrowded = (monitor: Monitor) =>
  monitor
    .list('ask')
    .slice(1)
    .map(({ isCrowded }) => isCrowded === true);

test('a crowded round that is refused is dropped, and another is wanted at once', () => {
  const monitor = healthy('rotate').open(10, { isCrowded: true }).vote(11, 'limited - -');
  expect([monitor.state.round, monitor.wantsAt, monitor.state.verdict]).toEqual([null, 11, 'up']);
  expect(monitor.list('round.closed')).toHaveLength(1);
  expect(listCrowded(monitor)).toEqual([true]);
});

test.each([
  [true, 'limited+wait limited limited', 'unknown'],
  [true, 'abstain abstain abstain', 'unknown'],
  [true, 'limited up up', 'up'],
  [true, 'limited down down', 'down'],
  [false, 'limited limited limited', 'unknown'],
])('if crowded is %s, the votes "%s" close the round as %s', (isCrowded, votes, verdict) => {
  const { lastRound } = healthy('all').open(10, { isCrowded }).vote(11, votes);
  expect(lastRound).toMatchObject({ id: 'r10', verdict });
});

test.each([
  ['down - -', false],
  ['abstain - -', true],
])('after the votes "%s", crowded is %s for the next jobs', (votes, isCrowded) => {
  const monitor = healthy('rotate').open(10, { isCrowded: true }).vote(11, votes);
  expect(listCrowded(monitor)).toEqual([true, isCrowded]);
});

test('a round that comes alone asks one region, also under mode all', () => {
  expect(healthy('all').open(10, { isAlone: true }).asked).toBe('a');
  expect(healthy('all').open(10, { isSparing: true }).asked).toBe('a b c');
});

test('a first round that asks one region asks the own agent', () => {
  expect(new Monitor({ mode: 'rotate' }, 'a local z').open(0, { isSparing: true }).asked).toBe(
    'local',
  );
});

test('regions that are asked apart are all asked, although two decide', () => {
  const monitor = healthy('all').open(10, { apartMs: 1_000 });
  expect(monitor.vote(10.5, 'down - -').asked).toBe('a');
  expect(monitor.vote(11.5, '- down -').asked).toBe('a b');
  expect(monitor.vote(12.5, '- - down').lastRound).toMatchObject({ id: 'r10', verdict: 'down' });
  expect(
    monitor
      .list('ask')
      .slice(1)
      .map(({ at }) => at),
  ).toEqual([10_000, 11_000, 12_000]);
});
