/** A toast that confirms an action, with undo if available. */
import { useEffect, useSyncExternalStore } from 'react';
import { toast, showError } from '../model/toast.ts';

/** Long enough to read it and undo. */
const SHOWN_MS = 9_000;

export function Notices() {
  const shown = useSyncExternalStore(toast.subscribe, toast.get);
  useEffect(() => {
    if (shown === null || shown.isFault) return;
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
        </div>
      )}
    </div>
  );
}
