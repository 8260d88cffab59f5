/** Changes the group, the channels or the labels of the selected monitors, all or none. */
import { route } from '@trustmonitor/client';
import {
  pickBy,
  ESCALATION_LABEL,
  type BulkInput,
  type BulkResult,
  type MonitorUptime,
} from '@trustmonitor/protocol';
import { useId, useState, type ReactNode } from 'react';
import { subjectOf } from '../api/actions.ts';
import { write } from '../api/client.ts';
import { useAll, useResource } from '../api/resource.ts';
import { groupsOf } from '../model/monitor-filter-and-sort.ts';
import type { Fields } from '../model/fields.ts';
import { Pairs } from '../parts/entries.tsx';
import { plural } from '../model/words.ts';
import { LoadState } from '../parts/basics.tsx';
import { Checkbox, Field, Select } from '../parts/field.tsx';
import { ActionForm, Cancel, Submit } from '../parts/form.tsx';
import { Picker } from '../parts/picker.tsx';
import { PagedBox } from '../recipients/preview.tsx';
import { useEscalations } from '../recipients/recipients.ts';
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
      <Example chosen={props.chosen} fields={{ group }} />
    </EditForm>
  );
}

function ChannelsEdit(props: EditProps) {
  const channels = useAll('/v1/channels', 500);
  const escalations = useEscalations();
  const [ids, setIds] = useState<string[]>([]);
  const [chosen, setChosen] = useState('');
  const isRouted = ids.length === 0;
  const name = escalations.find(({ id }) => id === chosen)?.name ?? 'routing rules';
  const routed = { channels: null, ...(escalations.length > 0 && { escalation: chosen || null }) };
  return (
    <EditForm
      {...props}
      change={() => ({ action: 'set-channels', ...(isRouted ? routed : { channels: ids }) })}
      action={(words) => `${isRouted ? `Use ${name}` : 'Set channels'} for ${words}`}
      done={(words) => `Alerts of ${words} go ${isRouted ? `by ${name}` : `to ${ids.join(', ')}`}.`}
    >
      <LoadState of={channels} />
      <div className="editor-form">
        {isRouted && (
          <Select<string>
            label="Escalation"
            value={chosen}
            onValue={setChosen}
            options={[
              ['', 'Default escalation and routing rules'],
              ...escalations.map((one) => [one.id, one.name] as const),
            ]}
          />
        )}
        <Picker
          label="Or only these channels"
          options={channels.data?.map(({ id }) => [id, id] as const) ?? []}
          value={ids}
          onValue={setIds}
        />
        {isRouted ? (
          <Example
            chosen={props.chosen}
            fields={{ alerts: undefined }}
            labels={escalations.length > 0 ? { [ESCALATION_LABEL]: chosen } : {}}
          />
        ) : (
          <p className="duty-warning">
            Only {ids.join(', ')} and the people and rotations that a monitor names itself are
            notified. No escalation or routing rule applies.
          </p>
        )}
      </div>
    </EditForm>
  );
}

interface ExampleProps extends Pick<EditProps, 'chosen'> {
  readonly fields?: Fields;
  /** Added to its own. An empty one is removed. */
  readonly labels?: Fields | undefined;
}

/** Who is paged for the first of the monitors. Groups and labels select routing rules too. */
function Example({ chosen: [first], fields, labels }: ExampleProps) {
  const { data } = useResource(first ? route('/v1/monitors/{id}', { id: first.monitor }) : null);
  if (data === null) return null;
  const {
    id,
    name,
    group,
    spec: { alerts },
  } = data;
  const unsaved = {
    id,
    name,
    group,
    alerts,
    labels: pickBy({ ...data.labels, ...labels }, Boolean),
    ...fields,
  };
  return (
    <PagedBox
      event={
        <>
          An outage of <bdi>{name}</bdi>
        </>
      }
      question={{ monitor: id, unsaved }}
      before={{ monitor: id }}
    />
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
      <Example chosen={props.chosen} labels={labels} />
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
