/** The series of a scrape in Prometheus' text format, or in OpenMetrics. */
import { INPUT_LIMITS, type InputLimit, inputTooLarge } from '@trustmonitor/protocol';
import { readNumber, readSample, type Sample } from './sample-line.ts';
import { bucketsOf, type Labels, type Series } from './series.ts';

const PART = /_(bucket|sum|count)$/;

interface Histogram {
  readonly name: string;
  readonly labels: Labels;
  /** Counts by their upper bound. */
  readonly cumulative: Map<number, number>;
  sum: number;
}

/**
 * Merges a histogram's lines into one series. Of several points of a series, the last counts. `onUnread` gets the
 * first word of each line that is neither a sample nor a comment. Throws `input.too_large`.
 */
export function readText(text: string, onUnread?: (name: string) => void): Series[] {
  const series = new Map<string, Series>();
  const histograms = new Map<string, Histogram>();
  for (const { name, labels: written, value } of readSamples(text, onUnread)) {
    const { le, ...labels } = written;
    const labelKey = JSON.stringify(Object.entries(labels).toSorted());
    const part = PART.exec(name)?.[1];
    if (part !== 'bucket')
      series.set(`${name} ${labelKey}`, { name, labels, value, buckets: [], sum: 0 });
    if (part === undefined) continue;
    const base = name.slice(0, -part.length - 1);
    const key = `${base} ${labelKey}`;
    const histogram = histograms.getOrInsertComputed(key, () => ({
      name: base,
      labels,
      cumulative: new Map(),
      sum: 0,
    }));
    if (part === 'sum') histogram.sum = value;
    if (le !== undefined) histogram.cumulative.set(readNumber(le), value);
  }
  const merged = [...histograms.values()].flatMap(({ cumulative, ...rest }) => {
    const buckets = bucketsOf([...cumulative].map(([upper, count]) => ({ upper, count })));
    return buckets.length === 0 ? [] : { ...rest, value: 0, buckets };
  });
  return [...series.values(), ...merged];
}

function* readSamples(text: string, onUnread?: (name: string) => void): Generator<Sample> {
  let count = 0;
  for (const [line] of text.matchAll(/(?<![^\n])[ \t]*[^#\s][^\n]*/g)) {
    requireWithin('metrics-line-characters', line.length, line);
    const sample = readSample(line);
    if (sample === null) {
      onUnread?.(nameIn(line));
      continue;
    }
    requireWithin('metrics-samples', ++count, line);
    yield sample;
  }
}

const nameIn = (line: string): string => /[\w:]+/.exec(line.slice(0, 100))?.[0] ?? '';

function requireWithin(limit: InputLimit, count: number, line: string): void {
  if (count <= INPUT_LIMITS[limit].value) return;
  throw inputTooLarge(
    limit,
    `the metric ${nameIn(line)}`,
    'Let the proxy export fewer series or labels.',
  );
}
