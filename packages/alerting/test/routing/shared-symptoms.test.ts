/** Which incident explains a symptom of several monitors. */
import { describe, expect, test } from 'vitest';
import { MINUTE } from './bench.ts';
import { given, open, play, resolve, shows, wait, WARNING, type Scenario } from './transcript.ts';

const SYMPTOM = { ...WARNING, lookbackMs: MINUTE };

describe('a shared symptom', () => {
  test.each<Scenario>([
    [
      'is explained by an incident that ends as it begins',
      given(open('b'), resolve('b')),
      open('a#w', SYMPTOM, { covers: ['a', 'b'] }),
      wait(),
      'sms opened a#w after 60 s',
    ],
    [
      'names its own monitor if the incidents ended together',
      given(open('a b'), resolve('a b')),
      open('a#w', SYMPTOM, { about: ['b'] }),
      shows('a#w', { hold: { by: 'a' } }),
    ],
  ])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
});
