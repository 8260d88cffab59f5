/** A later page of one member stands for the others of its group. */
import { expect, test } from 'vitest';
import {
  ackGroup,
  given,
  merge,
  notify,
  open,
  play,
  resolve,
  silence,
  wait,
  type Scenario,
} from './transcript.ts';
import type { Bench } from './bench.ts';

const expire = (bench: Bench) => {
  bench.set({ ackEndsMs: new Map(['a', 'b', 'c'].map((key) => [key, bench.atMs])) });
  bench.wait(0);
};
const ANSWERED = given(
  notify('sms', { groupWaitMs: 30_000 }),
  open('a b c'),
  wait(60),
  merge('a b c'),
  ackGroup('a b c'),
  wait(600),
);

test.each<Scenario>([
  [
    'a recovers before the acknowledgement ends',
    ANSWERED,
    resolve('a'),
    expire,
    wait(),
    'sms escalated b after 30 s',
  ],
  [
    'a recovers while the page waits',
    ANSWERED,
    expire,
    wait(10),
    resolve('a'),
    wait(),
    'sms escalated b after 20 s',
  ],
  [
    'a is silenced while the page waits',
    ANSWERED,
    expire,
    wait(10),
    silence('a'),
    wait(60),
    'sms escalated b after 20 s',
  ],
  [
    'its heir recovers too',
    ANSWERED,
    expire,
    wait(10),
    resolve('a'),
    wait(5),
    resolve('b'),
    wait(60),
    'sms escalated c after 15 s',
  ],
])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
