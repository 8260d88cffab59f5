/** Text forms that reset after a successful submit. */
import { useState, type ReactNode, type SubmitEvent } from 'react';
import { loadFileFormat } from '../api/part.ts';
import type { Fields } from '../model/draft.ts';
import { useAction } from './act.tsx';
import { ErrorMessage } from './basics.tsx';
import { TextArea } from './field.tsx';

type Values = Readonly<Record<string, string>>;

export interface Form<T extends Values> {
  readonly values: T;
  readonly act: ReturnType<typeof useAction>;
  readonly set: (changes: Partial<T>) => void;
  /** The value and change handler of a named input. */
  readonly field: (name: keyof T) => {
    readonly value: string;
    readonly onText: (text: string) => void;
  };
  readonly onSubmit: (event: SubmitEvent) => void;
}

export function useForm<T extends Values>(empty: T, save: (values: T) => Promise<void>): Form<T> {
  const [values, setValues] = useState(empty);
  const act = useAction();
  const set = (changes: Partial<T>): void => {
    act.clear();
    setValues((before) => ({ ...before, ...changes }));
  };
  const onSubmit = act.onSubmit(async () => {
    await save(values);
    setValues(empty);
  });
  return {
    values,
    act,
    set,
    onSubmit,
    field: (name) => ({
      value: values[name] ?? '',
      onText: (text) => set({ [name]: text } as unknown as Partial<T>),
    }),
  };
}

interface YamlProps {
  readonly label: string;
  readonly hint: ReactNode;
  /** The current text; empty for a new item. */
  readonly text: string;
  readonly example: string;
  readonly action: string;
  /** Receives the parsed YAML; empty text is an empty mapping. */
  readonly save: (written: Fields) => Promise<void>;
  /** Adds a Cancel button. */
  readonly onCancel?: () => void;
}

/** Edits structured data as YAML. */
export function YamlForm(props: YamlProps) {
  const { label, hint, text: before, example, action, save, onCancel } = props;
  const [text, setText] = useState(before);
  const act = useAction();
  const onSubmit = act.onSubmit(async () => {
    const { fromYaml } = await loadFileFormat();
    await save(text.trim() === '' ? {} : fromYaml(text));
    if (before === '') setText('');
  });
  return (
    <form className="yaml-form" onSubmit={onSubmit} onInput={act.clear}>
      <TextArea
        label={label}
        value={text}
        onText={setText}
        rows={Math.min(20, Math.max(6, text.split('\n').length + 1))}
        hint={hint}
      />
      <div className="form-row">
        <button type="submit" className="primary" disabled={act.isBusy || text === before}>
          {action}
        </button>
        {text === '' && (
          <button type="button" onClick={() => setText(example)}>
            Insert example
          </button>
        )}
        {onCancel !== undefined && (
          <button type="button" onClick={onCancel}>
            Cancel
          </button>
        )}
      </div>
      <ErrorMessage error={act.error} />
    </form>
  );
}
