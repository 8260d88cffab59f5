/** Counts, sizes and ages in a few characters. */
import { DAY_MS, HOUR_MS, MINUTE_MS, formatDuration } from './duration.ts';

export function plural(count: number, one: string, many = `${one}s`): string {
  return `${count} ${count === 1 ? one : many}`;
}

/** `12 MB`, `3.4 GB`: decimal units, as disks are sold. */
export function megabytes(bytes: number): string {
  return bytes < 1e9 ? `${Math.ceil(bytes / 1e6)} MB` : `${(bytes / 1e9).toFixed(1)} GB`;
}

/** `just now`, `12s ago`, `3h ago`: the largest unit only. */
export function ago(timestamp: string | null, nowMs: number): string {
  if (timestamp === null) return 'never';
  const elapsedMs = Math.max(0, nowMs - Date.parse(timestamp));
  return elapsedMs < 1_000 ? 'just now' : `${formatCoarsely(elapsedMs)} ago`;
}

const UNITS_MS = [DAY_MS, HOUR_MS, MINUTE_MS];

export function formatCoarsely(ms: number): string {
  const unit = UNITS_MS.find((size) => ms >= size) ?? 1_000;
  return formatDuration(Math.floor(ms / unit) * unit);
}
