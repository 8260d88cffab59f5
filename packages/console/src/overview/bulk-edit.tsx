/** Changes the group, the channels or the labels of the selected monitors, all or none. */
import type { BulkInput, BulkResult, MonitorUptime } from '@trustmonitor/protocol';
import { useId, useState, type ReactNode } from 'react';
import { subjectOf } from '../api/actions.ts';
import { write } from '../api/client.ts';
import { useAll } from '../api/resource.ts';
import { groupsOf } from '../model/monitor-filter-and-sort.ts';
import { Pairs } from '../parts/entries.tsx';
import { toggled } from '../model/sets.ts';
import { plural } from '../model/words.ts';
import { Link } from '../navigation.tsx';
import { LoadState } from '../parts/basics.tsx';
import { Checkbox, Field } from '../parts/field.tsx';
import { ActionForm, Cancel, Submit } from '../parts/form.tsx';
import { paths } from '../routes.ts';
import { splitManaged } from './managed.ts';
import { showToast } from '../model/toast.ts';

const EDITS = { move: MoveEdit, 'set-channels': ChannelsEdit, label: LabelEdit };
export type EditName = keyof typeof EDITS;

interface EditProps {
  readonly chosen: readonly MonitorUptime[];
  readonly all: readonly MonitorUptime[];
  readonly onChange: () => void;
  readonly onClose: () => void;
}

export function BulkEdit({ name, ...props }: EditProps & { readonly name: EditName }) {
  const Edit = EDITS[name];
  return <Edit {...props} />;
}

function MoveEdit(props: EditProps) {
  const [text, setText] = useState('');
  const list = useId();
  const group = text.trim() === '' ? null : text.trim();
  return (
    <EditForm
      {...props}
      change={() => ({ action: 'move', group })}
      action={(words) => (group === null ? `Ungroup ${words}` : `Move ${words}`)}
      done={(words) => (group === null ? `Ungrouped ${words}.` : `Moved ${words} to ${group}.`)}
    >
      <Field
        label="Group"
        hint="Choose a group or type a new one. Leave it empty for none."
        list={list}
        maxLength={200}
        autoFocus
        value={text}
        onValue={setText}
      />
      <datalist id={list}>
        {groupsOf(props.all).map(({ name }) => name !== null && <option key={name} value={name} />)}
      </datalist>
    </EditForm>
  );
}

function ChannelsEdit(props: EditProps) {
  const channels = useAll('/v1/channels', 500);
  const [ids, setIds] = useState<ReadonlySet<string>>(new Set());
  return (
    <EditForm
      {...props}
      change={() => ({ action: 'set-channels', channels: ids.size === 0 ? null : [...ids] })}
      action={(words) => `${ids.size === 0 ? 'Use routing rules' : 'Set channels'} for ${words}`}
      done={(words) =>
        `Alerts of ${words} go ${ids.size === 0 ? 'by the routing rules' : `to ${[...ids].join(', ')}`}.`
      }
    >
      <LoadState of={channels} />
      <fieldset className="boxes">
        <legend>Notify</legend>
        {channels.data?.map(({ id, type }) => (
          <Checkbox
            key={id}
            label={
              <>
                {id} <span className="muted">{type}</span>
              </>
            }
            checked={ids.has(id)}
            onCheck={() => setIds(toggled(ids, id))}
          />
        ))}
        {channels.data?.length === 0 && <Link to={paths.notifications}>Add a channel</Link>}
      </fieldset>
      <p className="muted">
        This replaces their channels, and keeps the people and rotations that they name. With none
        selected, all of these are removed and the routing rules decide.
      </p>
    </EditForm>
  );
}

function LabelEdit(props: EditProps) {
  const [labels, setLabels] = useState<Readonly<Record<string, unknown>> | undefined>({ '': '' });
  return (
    <EditForm
      {...props}
      change={() => ({ action: 'label', labels: labels as Record<string, string> })}
      action={(words) => `Label ${words}`}
      done={(words) => `Labelled ${words}.`}
    >
      <Pairs
        label="Labels"
        value={labels}
        onValue={setLabels}
        known={props.all.flatMap((one) => Object.entries(one.labels))}
      />
    </EditForm>
  );
}

interface FormProps extends EditProps {
  readonly change: () => Omit<BulkInput, 'ids'>;
  /** The button and the toast, for `3 monitors`. */
  readonly action: (words: string) => string;
  readonly done: (words: string) => string;
  readonly children: ReactNode;
}

type Published = NonNullable<BulkResult['published']>;

/** A change that puts monitors on a status page is submitted twice: the first time only says so. */
function EditForm({ chosen, change, action, done, children, onChange, onClose }: FormProps) {
  const [includesManaged, setIncludesManaged] = useState(false);
  const [warned, setWarned] = useState<Published | null>(null);
  const { managed, owners, changed, includeOwned } = splitManaged(chosen, includesManaged);
  const { monitors: ids, words } = subjectOf(changed);
  const submit = async (): Promise<void> => {
    const body = { ...change(), ids: [...ids], includeOwned };
    const { published = null } = await write('POST', '/v1/bulk', { ...body, dryRun: true });
    setWarned(published);
    if (published !== null && JSON.stringify(published) !== JSON.stringify(warned)) return;
    await write('POST', '/v1/bulk', body);
    onChange();
    onClose();
    showToast(done(words));
  };
  return (
    <ActionForm className="bulk-edit" work={submit}>
      <div onInput={() => setWarned(null)}>{children}</div>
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
      {warned?.map(({ page, title, monitors }) => (
        <p key={page} className="public-note" role="alert">
          This shows {plural(monitors.length, 'more monitor')} on the status page <bdi>{title}</bdi>
          , with past incidents.
        </p>
      ))}
      <div className="actions">
        <Submit disabled={ids.length === 0}>
          {action(words)}
          {warned !== null && ' and publish'}
        </Submit>
        <Cancel onClick={onClose} />
      </div>
    </ActionForm>
  );
}
