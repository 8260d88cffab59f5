/** A status page as YAML. */
import type { ReactNode } from 'react';
import { loadFileFormat } from '../api/part.ts';
import type { Fields } from '../model/fields.ts';
import { TextArea } from '../parts/field.tsx';
import { ActionForm, Cancel, Submit } from '../parts/form.tsx';
import { useUnsaved } from '../parts/unsaved.tsx';

interface YamlProps {
  readonly label: string;
  readonly hint: ReactNode;
  /** The current text; empty for a new item. */
  readonly text: string;
  readonly example: string;
  readonly action: string;
  /** Receives the parsed YAML; empty text is an empty mapping. */
  readonly save: (written: Fields) => Promise<void>;
  /** Null for a new item. */
  readonly version: string | null;
  readonly onCancel: () => void;
}

export function YamlForm(props: YamlProps) {
  const { label, hint, text: before, example, action, save, version, onCancel } = props;
  const form = useUnsaved(label, { yaml: before }, { version });
  const { value: text, onValue: setText } = form.field('yaml');
  const submit = async (): Promise<void> => {
    form.requireCurrent();
    const { fromYaml } = await loadFileFormat();
    await save(text.trim() === '' ? {} : fromYaml(text));
    form.reset();
  };
  return (
    <ActionForm className="yaml-form" work={submit}>
      {form.notice}
      <TextArea
        label={label}
        value={text}
        onValue={setText}
        rows={Math.min(20, Math.max(6, text.split('\n').length + 1))}
        hint={hint}
      />
      <div className="form-row">
        <Submit disabled={text === before}>{action}</Submit>
        {text === '' && (
          <button type="button" onClick={() => setText(example)}>
            Insert example
          </button>
        )}
        <Cancel onClick={form.discardAnd(onCancel)} />
      </div>
    </ActionForm>
  );
}
