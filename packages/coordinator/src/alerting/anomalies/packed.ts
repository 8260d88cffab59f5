/**
 * A monitor's baselines, kept as bytes outside the heap. As objects they take ten times the memory, and each
 * round leaves old ones to the garbage collector. MessagePack takes twice the bytes and the time.
 */
import {
  FACETS,
  type Estimate,
  type Facets,
  type Form,
  type LatencyState,
  type ShapeState,
} from '@trustmonitor/alerting';
import { Bytes } from './bytes.ts';

export interface Baselines {
  /** Null while latency anomalies are off, and until the history has been loaded again. */
  latency: LatencyState | null;
  shape: ShapeState;
}

const scratch = new Bytes();

/** A value that grows a little keeps its buffer. */
const STEP_BYTES = 128;

export class Packed {
  #stored = new ArrayBuffer(0);

  constructor(baselines: Baselines) {
    this.write(baselines);
  }

  /** A new copy each time. */
  read(): Baselines {
    return {
      latency: scratch.reset(this.#stored).optional(readLatency),
      shape: readShape(scratch),
    };
  }

  write({ latency, shape }: Baselines): void {
    putShape(scratch.reset().putOptional(latency, putLatency), shape);
    const { written } = scratch;
    if (written.length > this.#stored.byteLength) {
      this.#stored = new ArrayBuffer(Math.ceil(written.length / STEP_BYTES) * STEP_BYTES);
    }
    new Uint8Array(this.#stored).set(written);
  }
}

type ValueOf<M> = M extends ReadonlyMap<string, infer V> ? V : never;
type Region = ValueOf<LatencyState['regions']>;
type Reading = NonNullable<Region['reading']>;
type Run = LatencyState['run'];
type Facet = NonNullable<Facets[keyof Facets]>;

/** Regions, levels and rules are few, so each is written as its position here. */
const names: (string | null)[] = [];

function putName(bytes: Bytes, name: string | null): Bytes {
  const known = names.indexOf(name);
  return bytes.putNumber(known < 0 ? names.push(name) - 1 : known);
}

const readName = (bytes: Bytes): unknown => names[bytes.number()];

/** For values that are almost always `usual`, and then take one byte. */
function putRare(bytes: Bytes, value: unknown, isUsual: boolean): void {
  bytes.putText(isUsual ? '' : JSON.stringify(value));
}

function readRare<T>(bytes: Bytes, usual: T): T {
  const text = bytes.text();
  return text === '' ? usual : (JSON.parse(text) as T);
}

const putForm = (bytes: Bytes, form: Form): void =>
  putRare(bytes, form, Object.keys(form).length === 0);

function putRegions<T>(
  bytes: Bytes,
  regions: ReadonlyMap<string, T>,
  put: (bytes: Bytes, region: T) => void,
): void {
  bytes.putNumber(regions.size);
  regions.forEach((region, name) => put(putName(bytes, name), region));
}

function readRegions<T>(bytes: Bytes, read: (bytes: Bytes) => T): Map<string, T> {
  const regions = new Map<string, T>();
  for (let left = bytes.number(); left > 0; left -= 1)
    regions.set(readName(bytes) as string, read(bytes));
  return regions;
}

function putAgreement(bytes: Bytes, state: LatencyState | ShapeState): void {
  putRare(bytes.putFlag(state.isAnomalous), state.run, state.run === null);
  bytes.putNumber(state.rounds).putNumber(state.outlierShare);
}

function putLatency(bytes: Bytes, state: LatencyState): void {
  putAgreement(bytes, state);
  putRegions(bytes, state.regions, putRegion);
}

const readLatency = (bytes: Bytes): LatencyState => ({
  isAnomalous: bytes.flag(),
  run: readRare<Run>(bytes, null),
  rounds: bytes.number(),
  outlierShare: bytes.number(),
  regions: readRegions(bytes, readRegion),
});

function putRegion(bytes: Bytes, { baseline, reading, lastRound }: Region): void {
  const { window, estimate, estimatedAt, outliers, outlierSince, hourly } = baseline;
  // The window ascends, so its differences are short.
  bytes.putNumber(window.length);
  let before = 0;
  for (const value of window) {
    bytes.putNumber(value - before);
    before = value;
  }
  bytes.putOptional(estimate, putEstimate).putNumber(estimatedAt);
  bytes.putNumber(outliers).putNumber(outlierSince);
  bytes.putList(hourly, (to, one) => putEstimate(to.putNumber(one.hour), one.estimate));
  bytes.putOptional(reading, (to, { latencyUs, level, rule, z, times, usual, isHourly }) => {
    putName(putName(to.putNumber(latencyUs), level), rule)
      .putNumber(z)
      .putNumber(times);
    to.putOptional(usual === estimate ? null : usual, putEstimate).putFlag(isHourly);
  });
  bytes.putNumber(lastRound);
}

function readRegion(bytes: Bytes): Region {
  const window: number[] = [];
  for (let left = bytes.number(), sum = 0; left > 0; left -= 1)
    window.push((sum += bytes.number()));
  const baseline = {
    window,
    estimate: bytes.optional(readEstimate),
    estimatedAt: bytes.number(),
    outliers: bytes.number(),
    outlierSince: bytes.number(),
    hourly: bytes.list((from) => ({ hour: from.number(), estimate: readEstimate(from) })),
  };
  const reading = bytes.optional((from) => ({
    latencyUs: from.number(),
    level: readName(from),
    rule: readName(from),
    z: from.number(),
    times: from.number(),
    usual: from.optional(readEstimate) ?? baseline.estimate,
    isHourly: from.flag(),
  }));
  return { baseline, reading: reading as Reading | null, lastRound: bytes.number() };
}

function putEstimate(bytes: Bytes, { center, spread, meanUs, samples }: Estimate): void {
  bytes.putNumber(center).putNumber(spread).putNumber(meanUs).putNumber(samples);
}

const readEstimate = (bytes: Bytes): Estimate => ({
  center: bytes.number(),
  spread: bytes.number(),
  meanUs: bytes.number(),
  samples: bytes.number(),
});

function putShape(bytes: Bytes, state: ShapeState): void {
  putAgreement(bytes, state);
  for (const name of FACETS) bytes.putOptional(state.facets[name] ?? null, putFacet);
  putRegions(bytes, state.regions, (to, { isJudged, level, odd, lastRound }) => {
    putForm(putName(to.putFlag(isJudged), level), odd);
    to.putNumber(lastRound);
  });
  putForm(bytes, state.suspect);
  putRare(bytes, state.beganMs, state.beganMs === null);
}

const readShape = (bytes: Bytes): ShapeState => ({
  isAnomalous: bytes.flag(),
  run: readRare<Run>(bytes, null),
  rounds: bytes.number(),
  outlierShare: bytes.number(),
  facets: readFacets(bytes),
  regions: readRegions(bytes, (from) => ({
    isJudged: from.flag(),
    level: readName(from) as Reading['level'] | null,
    odd: readRare(from, {}),
    lastRound: from.number(),
  })),
  suspect: readRare(bytes, {}),
  beganMs: readRare<number | null>(bytes, null),
});

function readFacets(bytes: Bytes): Facets {
  const facets: Partial<Record<keyof Facets, Facet>> = {};
  for (const name of FACETS) if (bytes.flag()) facets[name] = readFacet(bytes);
  return facets;
}

function putFacet(bytes: Bytes, { values, strange, sinceMs, answers, changes }: Facet): void {
  bytes.putList(values, (to, value) =>
    typeof value === 'string'
      ? to.putFlag(true).putText(value)
      : to.putFlag(false).putNumber(value),
  );
  putRare(bytes, strange, strange.length === 0);
  bytes.putNumber(sinceMs).putNumber(answers).putNumber(changes);
}

const readFacet = (bytes: Bytes): Facet => ({
  values: bytes.list((from) => (from.flag() ? from.text() : from.number())),
  strange: readRare(bytes, []),
  sinceMs: bytes.number(),
  answers: bytes.number(),
  changes: bytes.number(),
});
