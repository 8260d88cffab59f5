/** The values of a form, which outlast navigation, a reload and an expired session. */
import { useState, type ReactNode } from 'react';
import { isSame } from '../model/fields.ts';
import { UNSAVED_PREFIX, inStorage, unsavedForms, type Unsaved } from '../model/unsaved.ts';
import { restored, withoutSecrets, type IsSecret } from '../model/without-secrets.ts';
import { useSession } from '../session.tsx';
import type { Bind } from './form.tsx';

interface Options {
  /** The version of the resource that `initial` is of. */
  readonly version?: string | null;
  readonly isSecret?: IsSecret;
}

const STALE = 'Someone has changed this since you began. Discard your draft to edit their version.';

/** `name` identifies the form, and must not change while it is shown. */
export function useUnsaved<T extends object>(name: string, initial: T, options: Options = {}) {
  const { version = null, isSecret } = options;
  const session = useSession();
  const key =
    UNSAVED_PREFIX + JSON.stringify([session.network, session.user?.id ?? session.name, name]);
  const [unsaved, setUnsaved] = useState(() => read<T>(key, initial));
  const [isRestored, setRestored] = useState(unsaved !== null);
  const [resets, setResets] = useState(0);

  const keep = (next: Unsaved<T> | null): void => {
    setUnsaved(next);
    if (next === null) unsavedForms.delete(key);
    else unsavedForms.set(key, next);
    inStorage((storage) => {
      // First, so that a full storage keeps no outdated copy.
      storage.removeItem(key);
      if (next === null) return;
      const value = withoutSecrets(next.value, initial, isSecret);
      storage.setItem(key, JSON.stringify({ ...next, value }));
    });
  };
  const change = (changes: Partial<T>): void => {
    // Not the state: one event may make several changes.
    const before = unsavedForms.get(key) ?? { value: initial, version, lost: [] };
    const value = { ...(before.value as T), ...changes };
    keep(isSame(value, initial) ? null : { ...before, value });
  };
  const reset = (): void => {
    keep(null);
    setRestored(false);
    setResets((count) => count + 1);
  };
  const values = unsaved?.value ?? initial;
  const field: Bind<T> = (one) => ({
    value: values[one],
    onValue: (value) => change({ [one]: value } as unknown as Partial<T>),
  });
  const isStale = unsaved !== null && unsaved.version !== version;
  const notice: ReactNode = (isRestored || isStale) && (
    <Restored lost={unsaved?.lost ?? []} isStale={isStale} onDiscard={reset} />
  );
  /** Call before saving, which would undo someone else's change. */
  const requireCurrent = (): void => {
    if (isStale) throw new Error(STALE);
  };
  /** `resets` is a key for inputs that hold state. */
  return {
    values,
    field,
    change,
    reset,
    /** For a form that closes, saved or cancelled. */
    discardAnd: (then: () => void) => (): void => {
      reset();
      then();
    },
    resets,
    notice,
    requireCurrent,
    isChanged: unsaved !== null,
  };
}

function read<T>(key: string, initial: T): Unsaved<T> | null {
  const known =
    unsavedForms.get(key) ??
    inStorage((storage) => {
      const stored = JSON.parse(storage.getItem(key) ?? 'null') as Unsaved | null;
      if (stored === null) return null;
      const { value, lost } = restored(stored.value, initial);
      // An upgrade may have added fields to the form.
      const whole = { ...initial, ...(value as T) };
      return { ...stored, value: whole, lost: [...new Set([...stored.lost, ...lost])] };
    });
  if (known !== null) unsavedForms.set(key, known);
  return known as Unsaved<T> | null;
}

interface RestoredProps {
  readonly lost: readonly string[];
  readonly isStale: boolean;
  readonly onDiscard: () => void;
}

function Restored({ lost, isStale, onDiscard }: RestoredProps) {
  return (
    <div className={isStale || lost.length > 0 ? 'restored needs-care' : 'restored'}>
      <p className="grow">
        {isStale ? STALE : 'Your unsaved draft is restored.'}
        {!isStale && lost.length > 0 && (
          <>
            {' '}
            The browser stores nothing that may be secret, so enter these again:{' '}
            <b>{lost.join(', ')}</b>.
          </>
        )}
      </p>
      <button type="button" onClick={onDiscard}>
        Discard draft
      </button>
    </div>
  );
}
