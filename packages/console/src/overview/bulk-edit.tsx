/** Changes the group, the channels, the schedule or the labels of the selected monitors, all or none. */
import { route } from '@trustmonitor/client';
import { pickBy, ESCALATION_LABEL, type ListTotals } from '@trustmonitor/protocol';
import { useId, useState } from 'react';
import { useRegions } from '../api/regions.ts';
import { useAll, useResource } from '../api/resource.ts';
import { sumCounts } from '../model/list-query.ts';
import type { Fields } from '../model/fields.ts';
import { Pairs } from '../parts/entries.tsx';
import { isUnprobed } from '../model/draft.ts';
import { hasScope } from '../model/scopes.ts';
import { LoadState } from '../parts/basics.tsx';
import { Checkbox, Field, Select } from '../parts/field.tsx';
import { Picker } from '../parts/picker.tsx';
import { PagedBox } from '../recipients/preview.tsx';
import { useChannelNames, useEscalations } from '../recipients/recipients.ts';
import { useSession } from '../session.tsx';
import { EditForm, type EditProps } from './bulk-form.tsx';
import { describeSchedule, writeSchedule } from './schedule-change.ts';
import { regionChoice } from '../model/region-name.ts';

const EDITS = {
  move: MoveEdit,
  'set-channels': ChannelsEdit,
  'set-schedule': ScheduleEdit,
  label: LabelEdit,
};
export type EditName = keyof typeof EDITS;

export function BulkEdit({ name, ...props }: EditProps & { readonly name: EditName }) {
  const Edit = EDITS[name];
  return <Edit {...props} />;
}

/** The group of which all monitors are chosen, and no others. */
function findWholeGroup({ chosen }: EditProps, groups: ListTotals['groups']): string | null {
  const name = chosen[0]?.group ?? null;
  const size = sumCounts(groups?.find((one) => one.name === name)?.states ?? {});
  return size === chosen.length && chosen.every(({ group }) => group === name) ? name : null;
}

function MoveEdit(props: EditProps) {
  const [text, setText] = useState('');
  const list = useId();
  const group = text.trim() === '' ? null : text.trim();
  const [wantsRename, setWantsRename] = useState(true);
  const path = route('/v1/uptime', { sort: 'group', limit: 1, totals: true });
  const known = useResource(path, { isCached: false });
  const groups = known.data?.totals?.groups;
  const whole = hasScope(useSession().scopes, 'monitors:write')
    ? findWholeGroup(props, groups)
    : null;
  const mayRename =
    whole !== null && group !== null && groups?.some(({ name }) => name === group) === false;
  const renameGroup = mayRename && wantsRename;
  // Without the groups, a rename would pass for a move.
  if (groups === undefined) return <LoadState of={known} />;
  return (
    <EditForm
      {...props}
      isRename={renameGroup}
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
        {groups.map(({ name }) => name !== null && <option key={name} value={name} />)}
      </datalist>
      {mayRename && (
        <Checkbox
          label={`Rename ${whole}: status pages, SLOs and rules that select it follow`}
          checked={wantsRename}
          onCheck={setWantsRename}
        />
      )}
      {!renameGroup && <Example chosen={props.chosen} fields={{ group }} />}
    </EditForm>
  );
}

function ChannelsEdit(props: EditProps) {
  const channels = useAll('/v1/channels', 500);
  const escalations = useEscalations();
  const [ids, setIds] = useState<string[]>([]);
  const [chosen, setChosen] = useState('');
  const nameOf = useChannelNames();
  const isRouted = ids.length === 0;
  const name = escalations.find(({ id }) => id === chosen)?.name ?? 'routing rules';
  const routed = { channels: null, ...(escalations.length > 0 && { escalation: chosen || null }) };
  return (
    <EditForm
      {...props}
      change={() => ({ action: 'set-channels', ...(isRouted ? routed : { channels: ids }) })}
      action={(words) => `${isRouted ? `Use ${name}` : 'Set channels'} for ${words}`}
      done={(words) =>
        `Alerts of ${words} go ${isRouted ? `by ${name}` : `to ${ids.map(nameOf).join(', ')}`}.`
      }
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
          options={
            channels.data
              ?.filter(({ only }) => !only)
              .map(({ id, name: own = id }) => [id, own] as const) ?? []
          }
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
  // Enough monitors to suggest the usual labels.
  const some = useResource(route('/v1/uptime', { limit: 500 })).data?.data ?? [];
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
        known={[...props.chosen, ...some].flatMap((one) => Object.entries(one.labels))}
      />
      <Example chosen={props.chosen} labels={labels} />
    </EditForm>
  );
}

function ScheduleEdit(props: EditProps) {
  const known = useRegions();
  const [times, setTimes] = useState({ interval: '', timeout: '' });
  const [regions, setRegions] = useState<string[]>([]);
  const [after, setAfter] = useState('');
  const schedule = { ...times, after, regions };
  const probed = props.chosen.filter(({ type = 'http' }) => !isUnprobed(type));
  return (
    <EditForm
      {...props}
      chosen={probed}
      leftOut={props.chosen
        .filter(({ type = 'http' }) => isUnprobed(type))
        .map(({ name }) => ({ name, words: 'Left out: no region checks it' }))}
      change={() => ({ action: 'set-schedule', ...writeSchedule(schedule) })}
      action={(words) => `Set schedule for ${words}`}
      done={(words) => `Set the schedule of ${words}: ${describeSchedule(schedule)}.`}
    >
      <Field
        label="Interval"
        hint="such as 1m"
        placeholder="unchanged"
        autoFocus
        value={times.interval}
        onValue={(interval) => setTimes({ ...times, interval })}
      />
      <Field
        label="Timeout"
        hint="such as 10s"
        placeholder="unchanged"
        value={times.timeout}
        onValue={(timeout) => setTimes({ ...times, timeout })}
      />
      <Field
        label="Page when it has failed for"
        hint="such as 90s. Failed checks returns to its default."
        placeholder="unchanged"
        value={after}
        onValue={setAfter}
      />
      <Picker
        label="Regions"
        placeholder="unchanged"
        options={[['*', 'all public regions'], ...known.map(regionChoice)]}
        value={regions}
        onValue={setRegions}
      />
      {probed.length < props.chosen.length && (
        <p className="muted">
          Heartbeats and composites are left out, because no region checks them.
        </p>
      )}
    </EditForm>
  );
}
