/** What witnesses are sent, and what they sign, stays within their limits. */
import { majorityPolicy, noteKeyOf, parsePolicy, shrinkRings } from '@trustmonitor/evidence';
import { toWitnessParser, type GapCrossing } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { joinedWorld } from '../../../../evidence/test/fixture/history.ts';
import { LOG_KEY } from '../../../../evidence/test/fixture/log.ts';
import { signerOf } from '../../../../evidence/test/fixture/network.ts';
import { splitCrossing } from '../../../src/history/evidence/gap/split-crossing.ts';
import { fitLines, nameOfKey } from '../../../src/history/evidence/log/witnesses.ts';

const { envelopes, ring } = joinedWorld('new');
const small = shrinkRings(envelopes);

function makeCrossing(length: number): GapCrossing {
  const path = Array.from({ length: 30 }, () => ring.digest);
  const places = Array.from({ length }, (_, index) => ({ index, path }));
  return {
    v: 1,
    kind: 'cross',
    target: '',
    places,
    anchor: { note: '', consistency: [] },
    kept: null,
  };
}

test('a gap after 2,000 versions is shown in messages that the broker takes', () => {
  const crossing = makeCrossing(2_000);
  const messages = splitCrossing(
    crossing,
    crossing.places.map(() => small[1]!),
  ).map((one) => JSON.stringify(one));
  expect(Math.max(...messages.map(({ length }) => length))).toBeLessThan(1_000_000);
  const places = messages
    .map((one) => toWitnessParser.parseJson(one))
    .flatMap((one) => ('places' in one ? one.places : []));
  expect(places.map(({ index }) => index)).toEqual([...crossing.places.keys()]);
});

test('a checkpoint of 70 witnesses keeps 63 lines, with the outsider that came last', () => {
  const all = Array.from({ length: 70 }, (_, i) => ({
    name: `w${i}`,
    key: noteKeyOf(`w${i}`, 'cosignature', signerOf(`w${i}`).publicKey),
  }));
  const policies = [parsePolicy(majorityPolicy(LOG_KEY, all.slice(0, -1), all.slice(-1)).witness)];
  const lines = fitLines({ policies }, new Map(all.map(({ name, key }) => [nameOfKey(key), name])));
  expect([lines.length, lines.at(-1)]).toEqual([63, 'w69']);
});
