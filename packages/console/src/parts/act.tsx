/** Buttons for asynchronous actions, with busy and error states. */
import { useState, type ButtonHTMLAttributes, type ReactNode, type SubmitEvent } from 'react';
import { asError } from '../model/errors.ts';
import { ErrorMessage } from './basics.tsx';
import { focusFault } from './focus.ts';

/** Runs one action at a time and keeps its error. */
export function useAction() {
  const [isBusy, setBusy] = useState(false);
  const [error, setError] = useState<Error | null>(null);
  const run = (work: () => Promise<void>): void => {
    if (isBusy) return;
    setBusy(true);
    setError(null);
    work()
      .catch((fault: unknown) => setError(asError(fault)))
      .finally(() => setBusy(false));
  };
  /** Returns a form's submit handler that runs `work`. */
  const onSubmit = (work: () => Promise<void>) => (event: SubmitEvent) => {
    event.preventDefault();
    const form = event.currentTarget;
    run(() =>
      work().catch((fault: unknown) => {
        focusFault(form);
        throw fault;
      }),
    );
  };
  return { isBusy, error, run, onSubmit, clear: () => setError(null) };
}

type ActProps = Omit<ButtonHTMLAttributes<HTMLButtonElement>, 'onClick'> & {
  readonly work: () => Promise<void>;
  readonly children: ReactNode;
  /** A confirmation prompt, for irreversible actions. */
  readonly confirm?: string | undefined;
};

export function ActionButton({ work, confirm, children, ...rest }: ActProps) {
  const act = useAction();
  const [isConfirming, setConfirming] = useState(false);
  if (isConfirming && confirm !== undefined) {
    return (
      <span className="asking" role="group" aria-label={confirm}>
        <span>{confirm}</span>
        <button
          type="button"
          className="danger"
          autoFocus
          onClick={() => {
            setConfirming(false);
            act.run(work);
          }}
        >
          Yes
        </button>
        <button type="button" onClick={() => setConfirming(false)}>
          No
        </button>
      </span>
    );
  }
  return (
    <>
      <button
        type="button"
        {...rest}
        disabled={act.isBusy || rest.disabled === true}
        onClick={() => (confirm === undefined ? act.run(work) : setConfirming(true))}
      >
        {children}
      </button>
      <ErrorMessage error={act.error} />
    </>
  );
}
