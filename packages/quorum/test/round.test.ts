/** Which regions a round asks, and what it keeps of their votes. */
import { expect, test } from 'vitest';
import type { CountedVote } from '../src/index.ts';
import { Monitor } from './monitor.ts';

const healthy = (): Monitor => new Monitor({ mode: 'rotate' }, 'a b c d e').play('up up up up up');

test('members are sorted by region', () => {
  expect(new Monitor({}, 'c a b').open(0).asked).toBe('a b c');
});

test.each([
  ['on request', () => healthy().open(10, { asksAll: true })],
  ['if the primary reaches only some addresses', () => healthy().open(10).vote(10, 'partly')],
  ['after two abstentions', () => healthy().open(10).vote(10, 'abstain').vote(10, '- abstain')],
])('a healthy monitor asks all regions %s', (_, run) => {
  expect(run().asked).toBe('a b c d e');
});

test('a first round asks all regions, or one if its host is crowded', () => {
  expect(new Monitor({ mode: 'rotate' }, 'a b c d e').open(0).asked).toBe('a b c d e');
  expect(new Monitor({ mode: 'rotate' }, 'a b c d e').open(0, { isSparing: true }).asked).toBe('a');
});

test('a job is sent again only while it has time left', () => {
  expect(new Monitor({ settleMs: 500 }).open(0).wake(1.999).list('ask')).toHaveLength(2);
  expect(new Monitor({ settleMs: 500 }).open(0).wake(2).list('ask')).toHaveLength(1);
});

test.each<Partial<CountedVote>>([
  { vote: 'up' },
  { vote: 'up', partly: true, retried: true },
  { vote: 'down', step: 0 },
  { vote: 'down', denied: true, certified: true },
])('a round keeps exactly the fields of the vote %j', (fields) => {
  const vote: CountedVote = { agent: 'a', region: 'a', vote: 'up', slow: false, ...fields };
  const { state } = new Monitor({ mode: 'rotate' }, 'a b c d e')
    .open(0)
    .feed({ type: 'vote', at: 0, round: 'r0', ...vote });
  expect(state.round?.votes).toStrictEqual([vote]);
});
