/** Keeps a fault that repeats thousands of times a second from filling the log. */
import type { Logger } from 'pino';

type Level = 'debug' | 'warn' | 'error';
const INTERVAL_MS = 10_000;

/** Logs each kind at most once per interval, with the number of suppressed lines. */
export type LimitedLog = (kind: string, fields: object, message: string, level?: Level) => void;

/** `kind` must come from a closed set: one entry is kept for each. */
export function limitLog(log: Logger): LimitedLog {
  const kinds = new Map<string, { loggedAt: number; held: number }>();
  return (kind, fields, message, level = 'warn') => {
    const now = performance.now();
    const entry = kinds.get(kind);
    if (entry !== undefined && now - entry.loggedAt < INTERVAL_MS) {
      entry.held += 1;
      return;
    }
    const held = entry?.held ?? 0;
    kinds.set(kind, { loggedAt: now, held: 0 });
    log[level](held === 0 ? fields : { ...fields, heldBack: held }, message);
  };
}
