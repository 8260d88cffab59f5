/** Sanitises external text for signing, storage and display. */
import { markUnsafe } from '@trustmonitor/protocol';

/** Sanitises all strings, including keys. Copies nothing if they are already clean. */
export function cleanStrings<T>(value: T): T {
  return isClean(value) ? value : (cleanCopy(value) as T);
}

function isClean(value: unknown): boolean {
  if (typeof value === 'string') return markUnsafe(value) === value;
  if (typeof value !== 'object' || value === null) return true;
  if (Array.isArray(value)) return value.every(isClean);
  for (const key in value) {
    if (!isClean(key) || !isClean((value as Record<string, unknown>)[key])) return false;
  }
  return true;
}

function cleanCopy(value: unknown): unknown {
  if (typeof value === 'string') return markUnsafe(value);
  if (Array.isArray(value)) return value.map(cleanStrings);
  const entries = Object.entries(value as Record<string, unknown>);
  return Object.fromEntries(entries.map(([key, item]) => [markUnsafe(key), cleanStrings(item)]));
}
