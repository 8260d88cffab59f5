/**
 * Prometheus' protobuf format, needed for native histograms. Field numbers are from
 * io.prometheus.client in prometheus/client_model.
 */
import { bucketsOf, type Bucket, type Labels, type Series } from './series.ts';
import {
  messagesIn,
  numberIn,
  numbersIn,
  readAll,
  readFields,
  signed,
  type Fields,
} from './wire.ts';

const decoder = new TextDecoder();
const textIn = (fields: Fields, field: number): string =>
  decoder.decode(messagesIn(fields, field).at(-1));

/** Reads length-prefixed metric families. Throws `RangeError` on malformed input. */
export function readProtobuf(bytes: Uint8Array): Series[] {
  return readAll(bytes, (reader) => reader.readBytes()).flatMap((message) => {
    const family = readFields(message);
    const name = textIn(family, 1);
    return messagesIn(family, 4).flatMap((metric) => seriesOf(name, readFields(metric)));
  });
}

function seriesOf(name: string, metric: Fields): Series[] {
  const labels: Labels = Object.fromEntries(
    messagesIn(metric, 1).map((pair) => {
      const fields = readFields(pair);
      return [textIn(fields, 1), textIn(fields, 2)];
    }),
  );
  const [summary] = messagesIn(metric, 4).map(readFields);
  if (summary !== undefined) {
    // As in the text format.
    return ['count', 'sum'].map((part, i) => ({
      name: `${name}_${part}`,
      labels,
      value: numberIn(summary, i + 1),
      buckets: [],
      sum: 0,
    }));
  }
  const [histogram] = messagesIn(metric, 7).map(readFields);
  // Gauge, counter or untyped: each has its value first.
  const [single] = [2, 3, 5].flatMap((field) => messagesIn(metric, field)).map(readFields);
  return [
    {
      name,
      labels,
      value: single === undefined ? 0 : numberIn(single, 1),
      buckets: histogram === undefined ? [] : histogramOf(histogram),
      sum: histogram === undefined ? 0 : numberIn(histogram, 2),
    },
  ];
}

function histogramOf(fields: Fields): Bucket[] {
  const native = nativeBuckets(fields);
  if (native.length > 0) return native;
  const cumulative = messagesIn(fields, 3).map((bytes) => {
    const bucket = readFields(bytes);
    return { upper: numberIn(bucket, 2), count: numberIn(bucket, 4) || numberIn(bucket, 1) };
  });
  // The last bucket may be left out.
  const all = numberIn(fields, 4) || numberIn(fields, 1);
  const hasLast = cumulative.some(({ upper }) => upper === Infinity);
  return bucketsOf(hasLast ? cumulative : [...cumulative, { upper: Infinity, count: all }]);
}

/** Bucket bounds are powers of 2^(2^-schema); spans list the populated buckets. */
function nativeBuckets(fields: Fields): Bucket[] {
  const spans = messagesIn(fields, 12).map(readFields);
  const deltas = numbersIn(fields, 13, (reader) => reader.readVarint()).map(signed);
  const counts = numbersIn(fields, 14, (reader) => reader.readDouble());
  const base = 2 ** (2 ** -signed(numberIn(fields, 5)));
  const zero = numberIn(fields, 8) || numberIn(fields, 7);
  const buckets: Bucket[] = [];
  if (zero > 0) buckets.push({ lower: 0, upper: numberIn(fields, 6), count: zero });
  let index = 0;
  let count = 0;
  let next = 0;
  for (const span of spans) {
    index += signed(numberIn(span, 1));
    for (let left = numberIn(span, 2); left > 0; left -= 1) {
      if (next >= counts.length + deltas.length) throw new RangeError('a bucket has no count');
      count = counts[next] ?? count + (deltas[next] ?? 0);
      buckets.push({ lower: base ** (index - 1), upper: base ** index, count });
      index += 1;
      next += 1;
    }
  }
  return buckets;
}
