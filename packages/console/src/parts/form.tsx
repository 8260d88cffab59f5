/** Forms: their values, and submitting them. */
import { createContext, useContext, useState, type ComponentProps, type ReactNode } from 'react';
import { useAction } from './act.tsx';
import { ErrorMessage } from './basics.tsx';

/** The props that connect an input to one of a form's values. */
export type Bind<T> = <K extends keyof T>(
  name: K,
) => {
  readonly value: T[K];
  readonly onValue: (value: T[K]) => void;
};

/** For a word or two, and for signing in. Longer input is kept by `useUnsaved`. */
export function useFields<T extends object>(initial: T) {
  const [values, setValues] = useState(initial);
  const field: Bind<T> = (name) => ({
    value: values[name],
    onValue: (value) => setValues((before) => ({ ...before, [name]: value })),
  });
  return { values, field, reset: () => setValues(initial) };
}

const IsBusy = createContext(false);

interface FormProps {
  readonly className?: string;
  readonly work: () => Promise<void>;
  /** Shows the error below the form, out of its row or grid. */
  readonly hasErrorBelow?: boolean;
  readonly children: ReactNode;
}

/** Runs `work` on submit, and shows its error until the next input. */
export function ActionForm({ className, work, hasErrorBelow = false, children }: FormProps) {
  const act = useAction();
  const error = <ErrorMessage error={act.error} />;
  return (
    <IsBusy value={act.isBusy}>
      <form className={className} onSubmit={act.onSubmit(work)} onInput={act.clear}>
        {children}
        {!hasErrorBelow && error}
      </form>
      {hasErrorBelow && error}
    </IsBusy>
  );
}

/** The button of an `ActionForm`. */
export function Submit({
  className = 'primary',
  disabled = false,
  children,
}: ComponentProps<'button'>) {
  const isBusy = useContext(IsBusy);
  return (
    <button type="submit" className={className} disabled={isBusy || disabled}>
      {children}
    </button>
  );
}

/** Renders nothing without a handler. */
export function Cancel({ onClick }: { readonly onClick: (() => void) | undefined }) {
  return onClick === undefined ? null : (
    <button type="button" onClick={onClick}>
      Cancel
    </button>
  );
}
