/** Metrics as requests of Prometheus remote write 1.0: a protobuf `WriteRequest` in a Snappy block. */
import { PbfWriter } from 'pbf';
import snappy from 'snappyjs';
import type { Family, Labels } from '../exposition.ts';

interface Series {
  readonly labels: Labels;
  readonly value: number;
  readonly atMs: number;
}

/** Small enough for the limits of receivers, and to encode without delaying decisions. */
const SERIES_AT_ONCE = 2_000;

/** Encodes each body lazily. */
export function* writeRequests(
  families: Iterable<Family>,
  common: Labels,
  atMs: number,
): Iterable<Uint8Array> {
  const batch: Series[] = [];
  for (const { name, samples } of families) {
    for (const { labels, value, suffix = '' } of samples) {
      batch.push({ labels: { ...common, ...labels, __name__: name + suffix }, value, atMs });
      if (batch.length === SERIES_AT_ONCE) yield encode(batch.splice(0));
    }
  }
  if (batch.length > 0) yield encode(batch);
}

function encode(batch: readonly Series[]): Uint8Array {
  const out = new PbfWriter();
  for (const series of batch) out.writeMessage(1, writeSeries, series);
  return snappy.compress(out.finish());
}

/** Receivers require labels that are sorted and not empty. */
function writeSeries(series: Series, out: PbfWriter): void {
  const labels = Object.entries(series.labels).filter(([, value]) => value !== '');
  for (const label of labels.toSorted(([a], [b]) => (a < b ? -1 : 1)))
    out.writeMessage(1, writeLabel, label);
  out.writeMessage(2, writeSample, series);
}

function writeLabel([name, value]: [string, string], out: PbfWriter): void {
  out.writeStringField(1, name);
  out.writeStringField(2, value);
}

function writeSample({ value, atMs }: Series, out: PbfWriter): void {
  out.writeDoubleField(1, value);
  out.writeVarintField(2, Math.floor(atMs));
}
