/** Who hears of an open alert when a route's hours begin or end. */
import { expect, test } from 'vitest';
import { applyHours } from '../../src/index.ts';
import { HOUR, T0, type Bench } from './bench.ts';
import {
  ack,
  ackGroup,
  escalate,
  given,
  later,
  ON_DB,
  open,
  play,
  resolve,
  SAME,
  saying,
  silence,
  to,
  unack,
  wait,
  type Scenario,
} from './transcript.ts';

/** The chat has the day, and `night` the other hours. */
function rules(night: string, more = {}, ofAll = {}) {
  const hours = [{ from: '08:00', to: '18:00' }];
  const routes = [{ hours, timezone: 'UTC', notify: ['chat'], ...more }];
  const tree = { groupIntervalMs: 0, notify: [night], routes, ...ofAll };
  const at =
    (atMs: number, channel = 'sms') =>
    (bench: Bench) => {
      const onCall = [{ sees: null, channels: [{ channel, afterMs: 0 }] }];
      const callees = new Map([['rotation:ops', { onCall, fallback: [], members: [] }]]);
      bench.set({ ...applyHours({ tree, version: channel }, atMs), callees });
      bench.wait(0);
    };
  return {
    day: (onCall?: string) => at(T0, onCall),
    night: (onCall?: string) => at(T0 + 12 * HOUR, onCall),
  };
}
const pager = rules('pd', later('rotation:ops', 600));
const rotation = rules('rotation:ops');
const batched = rules('sms', {}, { groupWaitMs: 120_000 });

test.each<Scenario>([
  [
    'a page that still waited when the night ended is sent in the next',
    given(batched.night(), open('a'), wait(600), ack('a'), wait(600), unack('a')),
    given(batched.day(), batched.day('boss'), wait()),
    batched.night(),
    'sms escalated a',
    wait(),
  ],
  [
    'an acknowledged cause and its dependents page nobody until the acknowledgement ends',
    given(pager.day(), open('db'), open('a b', ON_DB), ackGroup('db a b')),
    pager.night(),
    pager.night('boss'),
    wait(),
    unack('db'),
    'pd opened db',
  ],
  [
    'an acknowledged group pages nobody, night after night',
    given(pager.day(), open('a b', SAME), ackGroup('a b')),
    pager.night(),
    pager.day(),
    pager.night(),
    wait(),
  ],
  [
    'a member that nobody has heard of still pages',
    given(pager.day(), silence('b'), open('a', SAME, to('sms')), open('b', SAME), ackGroup('a b')),
    pager.night(),
    wait(),
    'pd acknowledged b after 3600 s',
    'pd opened b after 3600 s',
  ],
  [
    'an acknowledged alert does not wake the rotation of the night',
    given(rotation.day(), open('a'), ack('a')),
    rotation.night(),
    wait(),
  ],
  [
    'a person to whom it was escalated is not paged again',
    given(pager.day(), open('a')),
    escalate('a'),
    'sms escalated a',
    pager.night(),
    'pd opened a',
    pager.day(),
    wait(),
    resolve('a'),
    'chat resolved a',
    'pd resolved a',
    'sms resolved a',
  ],
  [
    'a person who took over outside the hours is told when they begin',
    given(rotation.night(), open('a'), ack('a'), rotation.day()),
    rotation.day('boss'),
    rotation.night('boss'),
    'boss reminder a',
  ],
  [
    'the chat hears of an acknowledgement at once, and a person outside their hours never',
    given(pager.day(), open('a'), escalate('a'), pager.night()),
    ack('a', 'bo'),
    'chat acknowledged a',
    'pd acknowledged a',
    pager.day(),
    wait(),
  ],
  [
    'a pager rings again if the acknowledgement ended outside its hours',
    given(pager.night(), open('a'), pager.day()),
    ack('a'),
    'chat acknowledged a',
    'pd acknowledged a',
    given(wait(60), unack('a'), wait(60)),
    pager.night(),
    'pd escalated a',
    saying({ reopens: true }),
    wait(),
  ],
])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
