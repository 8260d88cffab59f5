/** Previews and submits one change of the selected monitors. */
import type { BulkInput, BulkResult, MonitorUptime } from '@trustmonitor/protocol';
import { useState, type ReactNode } from 'react';
import { subjectOf } from '../api/actions.ts';
import { write } from '../api/client.ts';
import { currentPath } from '../base.ts';
import { EDIT, reportChange, type Outcome } from '../model/outcomes.ts';
import { showReport } from '../model/toast.ts';
import { plural } from '../model/words.ts';
import { navigate } from '../navigation.tsx';
import { Checkbox } from '../parts/field.tsx';
import { ActionForm, Cancel, Submit } from '../parts/form.tsx';
import { paths } from '../routes.ts';
import { splitManaged } from '../model/managed.ts';

export interface EditProps {
  readonly chosen: readonly MonitorUptime[];
  readonly onChange: () => void;
  readonly onClose: () => void;
}

interface FormProps extends EditProps {
  /** The move renames a whole group, so it can leave no monitor out. */
  readonly isRename?: boolean;
  readonly change: () => Omit<BulkInput, 'ids'>;
  /** The button and the toast, for `3 monitors`. */
  readonly action: (words: string) => string;
  readonly done: (words: string) => string;
  /** The selected monitors that are not among `chosen`, and why. */
  readonly leftOut?: readonly Outcome[];
  readonly children: ReactNode;
}

/** What the user must see before the change. */
type Warned = Required<Pick<BulkResult, 'published' | 'carried'>>;

const describeManaged = ({ name, owner }: MonitorUptime): Outcome => ({
  name,
  words: `Left out: a monitors file (${owner}) manages it`,
});

/** The page of a group moves to its new name. */
function followRename(from: string, to: string): void {
  if (currentPath() === paths.monitorGroup(from))
    navigate(paths.monitorGroup(to), { replace: true });
}

/** A change that publishes monitors, or edits a file's selectors, is submitted twice: the first time only says so. */
export function EditForm({ chosen, isRename = false, leftOut = [], ...props }: FormProps) {
  const { change, action, done, children, onChange, onClose } = props;
  const [includesManaged, setIncludesManaged] = useState(false);
  const [warned, setWarned] = useState<Warned | null>(null);
  const { managed, owners, changed, includeOwned } = splitManaged(chosen, includesManaged);
  const subject = subjectOf(changed);
  const { monitors: ids, words } = subject;
  const submit = async (): Promise<void> => {
    const body = {
      ...change(),
      ids: [...ids],
      includeOwned,
      ...(isRename && { renameGroup: true, includeOwned: true }),
    };
    const { published = [], carried = [] } = await write('POST', '/v1/bulk', {
      ...body,
      dryRun: true,
    });
    const found = { published, carried: splitManaged(carried, false).managed };
    setWarned(found);
    if (
      published.length + found.carried.length > 0 &&
      JSON.stringify(found) !== JSON.stringify(warned)
    )
      return;
    const { monitors } = await write('POST', '/v1/bulk', body);
    onChange();
    onClose();
    if (isRename) followRename(chosen[0]?.group ?? '', body.group ?? '');
    const ofFiles = includesManaged ? [] : managed.map(describeManaged);
    showReport(reportChange(subject, monitors, { ...EDIT, done }, [...ofFiles, ...leftOut]));
  };
  return (
    <ActionForm className="bulk-edit" work={submit}>
      <div className="editor-form" onInput={() => setWarned(null)}>
        {children}
      </div>
      {managed.length > 0 && (
        <div>
          <p className="warn">
            Managed by a monitors file ({owners.join(', ')}): {subjectOf(managed).words}.{' '}
            {includesManaged
              ? 'The next apply undoes this change.'
              : 'Left out: edit the file instead.'}
          </p>
          <Checkbox
            label="Change anyway, until the next apply"
            checked={includesManaged}
            onCheck={setIncludesManaged}
          />
        </div>
      )}
      {warned !== null && <Warnings {...warned} />}
      <div className="actions">
        <Submit disabled={ids.length === 0 || (isRename && ids.length < chosen.length)}>
          {action(words)}
          {warned !== null && warned.published.length > 0 && ' and publish'}
          {warned !== null && warned.carried.length > 0 && ' anyway'}
        </Submit>
        <Cancel onClick={onClose} />
      </div>
    </ActionForm>
  );
}

function describePast(withPast: number, withoutPast: number): string {
  if (withoutPast === 0) return 'with past incidents';
  const rest = 'without the time with other clients';
  return withPast === 0 ? rest : `${withPast} with past incidents and ${withoutPast} ${rest}`;
}

function Warnings({ published, carried }: Warned) {
  return (
    <>
      {carried.map(({ kind, id, owner }) => (
        <p key={`${kind} ${id}`} className="warn" role="alert">
          This also changes the {kind.replace('_', ' ')} {id}. Rename the group in its file ({owner}
          ) too, or the next apply undoes that.
        </p>
      ))}
      {published.map(({ page, title, monitors, withoutPast = [] }) => (
        <p key={page} className="public-note" role="alert">
          This shows {plural(monitors.length, 'more monitor')} on the status page <bdi>{title}</bdi>
          , {describePast(monitors.length - withoutPast.length, withoutPast.length)}.
        </p>
      ))}
    </>
  );
}
