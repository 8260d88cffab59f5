/** Buttons that change something on the server, and say how that went. */
import { useState, type ButtonHTMLAttributes, type ReactNode, type SubmitEvent } from 'react';
import { asError } from '../model/errors.ts';
import { Fault } from './basics.tsx';

/** One thing at a time, with what went wrong last. */
export function useAct() {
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
    run(work);
  };
  return { isBusy, error, run, onSubmit, clear: () => setError(null) };
}

type ActProps = Omit<ButtonHTMLAttributes<HTMLButtonElement>, 'onClick'> & {
  readonly work: () => Promise<void>;
  readonly children: ReactNode;
  /** Asked before it is done, where it cannot be taken back. */
  readonly confirm?: string;
};

export function ActButton({ work, confirm, children, ...rest }: ActProps) {
  const act = useAct();
  const [isAsking, setAsking] = useState(false);
  if (isAsking && confirm !== undefined) {
    return (
      <span className="asking" role="group" aria-label={confirm}>
        <span>{confirm}</span>
        <button
          type="button"
          className="danger"
          autoFocus
          onClick={() => {
            setAsking(false);
            act.run(work);
          }}
        >
          Yes
        </button>
        <button type="button" onClick={() => setAsking(false)}>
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
        onClick={() => (confirm === undefined ? act.run(work) : setAsking(true))}
      >
        {children}
      </button>
      <Fault error={act.error} />
    </>
  );
}
