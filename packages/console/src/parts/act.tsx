/** Buttons for asynchronous actions, with busy and error states. */
import { useState, type ButtonHTMLAttributes, type ReactNode, type SubmitEvent } from 'react';
import { asError } from '../model/errors.ts';
import { ErrorMessage } from './basics.tsx';
import { focusFault } from './focus.ts';
import { Declined } from '../api/review-question.ts';

/** Runs one action at a time and keeps its error. */
export function useAction() {
  const [isBusy, setBusy] = useState(false);
  const [error, setError] = useState<Error | null>(null);
  const run = (work: () => Promise<void>): void => {
    if (isBusy) return;
    setBusy(true);
    setError(null);
    work()
      .catch((fault: unknown) => setError(fault instanceof Declined ? null : asError(fault)))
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
  /** A question for an action that the server does not review. A function finds it at the click, or null if none is needed. */
  readonly confirm?: string | (() => Promise<string | null>) | undefined;
};

export function ActionButton({ work, confirm, children, ...rest }: ActProps) {
  const act = useAction();
  const [question, setQuestion] = useState<string | null>(null);
  const askOrWork = async (found: string | null): Promise<void> => {
    if (found === null) await work();
    else setQuestion(found);
  };
  const begin = (): void => {
    if (typeof confirm === 'string') setQuestion(confirm);
    else act.run(confirm ? () => confirm().then(askOrWork) : work);
  };
  if (question !== null) {
    const asked = typeof confirm === 'string' ? confirm : question;
    return (
      <span className="asking" role="group" aria-label={asked}>
        <span>{asked}</span>
        <button
          type="button"
          className="danger"
          autoFocus
          onClick={() => {
            setQuestion(null);
            act.run(work);
          }}
        >
          Yes
        </button>
        <button type="button" onClick={() => setQuestion(null)}>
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
        onClick={begin}
      >
        {children}
      </button>
      <ErrorMessage error={act.error} />
    </>
  );
}
