/** A toast that confirms an action, with undo if available. */
import { useEffect, useSyncExternalStore } from 'react';
import { groupOutcomes, type Outcome } from '../model/outcomes.ts';
import { toast, showError } from '../model/toast.ts';

/** Long enough to read it and undo. */
const SHOWN_MS = 9_000;
const MAX_GLANCED = 5;

export function Notices() {
  const shown = useSyncExternalStore(toast.subscribe, toast.get);
  useEffect(() => {
    if (shown === null || shown.isFault) return;
    // A list of monitors takes longer to check than the timer allows.
    if (shown.undo !== null && shown.outcomes.length > MAX_GLANCED) return;
    if (shown.outcomes.some(({ needsReading }) => needsReading)) return;
    const timer = window.setTimeout(() => toast.set(null), SHOWN_MS);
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
                toast.set(null);
                if (undo !== null) undo().catch(showError);
              }}
            >
              Undo
            </button>
          )}
          <button
            type="button"
            className="close"
            aria-label="Dismiss"
            onClick={() => toast.set(null)}
          >
            ×
          </button>
          {shown.outcomes.length > 0 && <Outcomes all={shown.outcomes} />}
        </div>
      )}
    </div>
  );
}

function Outcomes({ all }: { readonly all: readonly Outcome[] }) {
  return (
    // It scrolls, so the keyboard must reach it.
    <dl className="outcomes" tabIndex={0} aria-label="Outcome for each monitor">
      {[...groupOutcomes(all)].map(([words, some]) => (
        <div key={words}>
          <dt>{some.map(({ name }) => `\u2068${name}\u2069`).join(', ')}</dt>
          <dd>{words}</dd>
        </div>
      ))}
    </dl>
  );
}
