import { UNKNOWN_LATENCY, UNKNOWN_SHAPE, observeForms, observeRound } from '@trustmonitor/alerting';
import { expect, test } from 'vitest';
import { Packed } from '../../src/anomalies/packed.ts';
import { T0 } from '../support/watched.ts';

const RULES = { z: 4, times: 3, rounds: 3 };
const REGIONS = ['ap', 'eu', '12', 'constructor'];
const START = { latency: UNKNOWN_LATENCY, shape: UNKNOWN_SHAPE };

function next({ latency, shape }: typeof START, round: number): typeof START {
  const [atMs, region] = [T0 + round * 30_000, REGIONS[round % REGIONS.length]!];
  const isOdd = round > 300 && round < 340;
  const latencyUs = (isOdd ? 900_000 : 40_000) + ((round * 7_919) % 5_000);
  const form = { status: 200, type: isOdd ? 'text/html' : 'application/jsön', body: 2 ** 47 + 1 };
  return {
    latency: observeRound(latency, atMs, [{ region, latencyUs }], RULES).state,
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
