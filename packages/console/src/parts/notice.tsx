/** A toast that confirms an action, with undo if available. */
import { useEffect, useSyncExternalStore } from 'react';
import { asError } from '../model/errors.ts';

interface Notice {
  readonly id: number;
  readonly words: string;
  readonly undo: (() => Promise<void>) | null;
  readonly isFault: boolean;
}

/** Long enough to read it and to think better of it. */
const SHOWN_MS = 9_000;

let notice: Notice | null = null;
let last = 0;
const watchers = new Set<() => void>();

function show(next: Notice | null): void {
  notice = next;
  for (const watcher of watchers) watcher();
}

const watch = (watcher: () => void): (() => void) => {
  watchers.add(watcher);
  return () => watchers.delete(watcher);
};

export function say(words: string, undo: (() => Promise<void>) | null = null): void {
  show({ id: ++last, words, undo, isFault: false });
}

function sayFault(thrown: unknown): void {
  show({ id: ++last, words: asError(thrown).message, undo: null, isFault: true });
}

/** Does it, and says what went wrong where something did. */
function attemptTo(work: () => Promise<void>): void {
  work().catch(sayFault);
}

export function Notices() {
  const shown = useSyncExternalStore(watch, () => notice);
  useEffect(() => {
    if (shown === null || shown.isFault) return;
    const timer = window.setTimeout(() => show(null), SHOWN_MS);
    return () => window.clearTimeout(timer);
  }, [shown]);
  return (
    <div className="notices" role="status">
      {shown !== null && (
        <div key={shown.id} className={shown.isFault ? 'notice faulty' : 'notice'}>
          <span>{shown.words}</span>
          {shown.undo !== null && (
            <button
              type="button"
              onClick={() => {
                const { undo } = shown;
                show(null);
                if (undo !== null) attemptTo(undo);
              }}
            >
              Undo
            </button>
          )}
          <button type="button" className="close" aria-label="Dismiss" onClick={() => show(null)}>
            ×
          </button>
        </div>
      )}
    </div>
  );
}
