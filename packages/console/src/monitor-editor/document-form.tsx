/** The frame of a form for routing or an SLO: fields or YAML, the draft, and saving. */
import type { ReactNode } from 'react';
import { withFields, type Fields } from '../model/fields.ts';
import { useAction } from '../parts/act.tsx';
import { Choice, ErrorMessage } from '../parts/basics.tsx';
import { TextArea } from '../parts/field.tsx';
import { faultsOf, type WrittenProps } from '../parts/written-fields.tsx';
import { VIEWS, useWritten } from './use-written.ts';
import * as format from '../model/written.ts';

interface Props {
  /** Identifies its draft. */
  readonly name: string;
  readonly initial: Fields;
  /** Null for a new one. */
  readonly version: string | null;
  readonly yamlLabel: string;
  readonly action: string;
  readonly save: (written: Fields) => Promise<void>;
  readonly fields: (props: WrittenProps) => ReactNode;
  /** What saving would do, shown above its button. */
  readonly preview?: (written: Fields) => ReactNode;
  /** Shown beside both views. */
  readonly aside?: (written: Fields) => ReactNode;
}

export function DocumentForm(props: Props) {
  const { name, initial, version, yamlLabel, action, save, fields: FormFields, aside } = props;
  const form = useWritten(name, initial, version, format);
  const { written, yaml, yamlFault } = form;
  const act = useAction();
  const submit = act.onSubmit(async () => {
    form.requireCurrent();
    await save(written);
    form.reset();
  });
  const onWrite = (changes: Fields): void => {
    act.clear();
    form.write(withFields(written, changes));
  };
  return (
    <div className="with-aside">
      <form className="editor editor-form" onSubmit={submit} onInput={act.clear}>
        {form.notice}
        <Choice label="Edit as" value={form.view} options={VIEWS} onValue={form.setView} />
        {form.view === 'yaml' ? (
          <TextArea
            label={yamlLabel}
            value={yaml}
            onValue={form.writeYaml}
            rows={Math.min(24, Math.max(8, yaml.split('\n').length + 1))}
          />
        ) : (
          <FormFields
            key={form.resets}
            written={written}
            onWrite={onWrite}
            errorAt={faultsOf(act.error)}
          />
        )}
        {props.preview?.(written)}
        <ErrorMessage error={yamlFault ?? act.error} />
        <div className="actions">
          <button
            type="submit"
            className="primary"
            disabled={act.isBusy || yamlFault !== null || (version !== null && !form.isChanged)}
          >
            {action}
          </button>
          {form.isChanged && version !== null && (
            <button type="button" onClick={form.reset}>
              Discard changes
            </button>
          )}
        </div>
      </form>
      {aside?.(written)}
    </div>
  );
}
