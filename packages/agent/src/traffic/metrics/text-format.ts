/** Prometheus' text format, and OpenMetrics, which looks the same here. */
import { bucketsOf, type Labels, type Series } from './series.ts';

const LINE = /^([a-zA-Z_:][\w:]*)(?:\{(.*)\})?\s+(\S+)/;
const LABEL = /([a-zA-Z_]\w*)="((?:[^"\\]|\\.)*)"/g;
const PART = /_(bucket|sum|count)$/;

interface Histogram {
  readonly name: string;
  readonly labels: Labels;
  readonly cumulative: { upper: number; count: number }[];
  sum: number;
}

/** Merges a histogram's lines into one series, and skips lines that are not samples. */
export function readText(text: string): Series[] {
  const series: Series[] = [];
  const histograms = new Map<string, Histogram>();
  for (const line of text.split('\n')) {
    const match = line.startsWith('#') ? null : LINE.exec(line);
    if (match === null) continue;
    const [, name = '', inside = '', written = ''] = match;
    const value = numberOf(written);
    const { le, ...labels } = labelsOf(inside);
    const part = PART.exec(name)?.[1];
    if (part !== 'bucket') series.push({ name, labels, value, buckets: [], sum: 0 });
    if (part === undefined) continue;
    const base = name.slice(0, -part.length - 1);
    const key = `${base} ${JSON.stringify(Object.entries(labels).toSorted())}`;
    const histogram = histograms.get(key) ?? { name: base, labels, cumulative: [], sum: 0 };
    histograms.set(key, histogram);
    if (part === 'sum') histogram.sum = value;
    if (le !== undefined) histogram.cumulative.push({ upper: numberOf(le), count: value });
  }
  for (const { cumulative, ...rest } of histograms.values()) {
    if (cumulative.length > 0) series.push({ ...rest, value: 0, buckets: bucketsOf(cumulative) });
  }
  return series;
}

function labelsOf(inside: string): Record<string, string> {
  const labels: Record<string, string> = {};
  for (const [, name = '', value = ''] of inside.matchAll(LABEL)) {
    labels[name] = value.replace(/\\(.)/g, (_all, one: string) => (one === 'n' ? '\n' : one));
  }
  return labels;
}

const numberOf = (text: string): number => (/^\+?Inf$/i.test(text) ? Infinity : Number(text));
