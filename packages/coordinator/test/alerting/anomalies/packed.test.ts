import {
  UNKNOWN_LATENCY,
  UNKNOWN_SHAPE,
  observeForms,
  observeRound,
  withHourly,
} from '@trustmonitor/alerting';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Bytes } from '../../../src/alerting/anomalies/bytes.ts';
import { Packed, type Baselines } from '../../../src/alerting/anomalies/packed.ts';
import { T0 } from '../../support/scheduled.ts';

const RULES = { z: 4, times: 3, rounds: 3 };
const REGIONS = ['ap', 'eu', '12', 'constructor'];
const START = { latency: UNKNOWN_LATENCY, shape: UNKNOWN_SHAPE };
/** In one region the slow hour is usual. */
const SLOW = { center: Math.log(900_000), spread: 0.2, meanUs: 900_000, samples: 40 };
const HOURLY = new Map([
  ['ap', [2, 3].map((n) => ({ hour: Math.floor(T0 / 3_600_000) + n, estimate: SLOW }))],
]);

function next({ latency, shape }: Baselines, round: number): typeof START {
  const [atMs, region] = [T0 + round * 30_000, REGIONS[round % REGIONS.length]!];
  const isOdd = round > 300 && round < 340;
  const latencyUs = (isOdd ? 900_000 : 40_000) + ((round * 7_919) % 5_000);
  const form = {
    status: round === 200 ? 203 : 200,
    type: isOdd ? 'text/html' : 'application/jsön',
    body: 2 ** 47 + 1,
  };
  return {
    latency: observeRound(withHourly(latency!, HOURLY), atMs, [{ region, latencyUs }], RULES).state,
    shape: observeForms(shape, atMs, [{ region, form }], RULES).state,
  };
}

test('baselines that are packed after each round equal those that never are', () => {
  const [packed, neighbour] = [new Packed(START), new Packed(START)];
  const anomalous = new Set<string>();
  let plain = START;
  for (let round = 0; round < 400; round += 1) {
    plain = next(plain, round);
    packed.write(next(packed.read(), round));
    expect(packed.read()).toEqual(plain);
    for (const [kind, state] of Object.entries(plain)) if (state.isAnomalous) anomalous.add(kind);
  }
  expect(anomalous).toEqual(new Set(['latency', 'shape']));
  expect(neighbour.read()).toEqual(START);
});

test('numbers and strings round-trip', async () => {
  const numbers = fc.array(
    fc.oneof(
      fc.double().map((n) => n + 0),
      fc.maxSafeInteger(),
      fc.nat(300),
    ),
  );
  await fc.assert(
    fc.property(numbers, fc.string({ unit: 'binary' }), (values, start) => {
      const text = `${start.repeat(200)}\ud83d`;
      const { written } = new Bytes().putList(values, (to, n) => to.putNumber(n)).putText(text);
      const read = new Bytes().reset(Uint8Array.from(written).buffer);
      expect([read.list((from) => from.number()), read.text()]).toEqual([values, text]);
    }),
  );
});
