/** An agent's attempts share one signal, and one listener serves all of them. */

/**
 * It is emptied when it leaves its set. V8 keeps the outgrown tables of a long-lived set until a full collection, and
 * with them every attempt that they held, and its body.
 */
interface Entry {
  abort: (() => void) | null;
}

const entries = new WeakMap<AbortSignal, Set<Entry>>();

/** Returns a function that cancels the call. */
export function onAbort(signal: AbortSignal, abort: () => void): () => void {
  const waiting = entries.getOrInsertComputed(signal, listenTo);
  const entry: Entry = { abort };
  waiting.add(entry);
  return () => {
    entry.abort = null;
    waiting.delete(entry);
  };
}

function listenTo(signal: AbortSignal): Set<Entry> {
  const waiting = new Set<Entry>();
  signal.addEventListener('abort', () => {
    for (const { abort } of waiting) abort?.();
  });
  return waiting;
}
