/** The form for a rotation. For a new one, it also writes the routing rule that sends it the alerts. */
import { route } from '@trustmonitor/client';
import { newIdOf, type Rotation } from '@trustmonitor/protocol';
import { useState } from 'react';
import {
  Unchecked,
  getVersioned,
  hasStatus,
  putVersioned,
  write,
  type Versioned,
} from '../api/client.ts';
import { useRead } from '../api/resource.ts';
import { unlessEmpty } from '../model/fields.ts';
import { LoadState } from '../parts/basics.tsx';
import { Checkbox, Field, Select } from '../parts/field.tsx';
import { Folded } from '../parts/fold.tsx';
import { ZoneSelect } from '../parts/zone-select.tsx';
import { ActionForm, Cancel, Submit, type Bind } from '../parts/form.tsx';
import { useUnsaved } from '../parts/unsaved.tsx';
import { Caveats, usePeople } from '../recipients/overrides.tsx';
import { RotationHours } from '../parts/weekly-hours.tsx';
import { RuleFields, routeTo } from './rotation-rule.tsx';
import { NEXT, type Rule } from './routing-rule.ts';
import { OWN_ZONE, lastHandover } from '../recipients/times.ts';
import { serverNow } from '../model/server-time.ts';

const EVERY = [
  ['7d', 'Every week'],
  ['14d', 'Every two weeks'],
  ['1d', 'Every day'],
  ['12h', 'Every 12 hours'],
] as const;
const SOURCES = [
  ['turns', 'People take turns'],
  ['ical', 'From a calendar (iCal)'],
] as const;

interface Props {
  /** Null for a new one. */
  readonly stored: Versioned<Rotation> | null;
  readonly onDone: () => void;
}

export function EditRotation({ id, onDone }: { readonly id: string } & Pick<Props, 'onDone'>) {
  const path = route('/v1/rotations/{id}', { id });
  const read = useRead(`edit ${path}`, (signal) => getVersioned(path, signal), { isCached: false });
  return read.data === null ? (
    <LoadState of={read} />
  ) : (
    <RotationForm stored={read.data} onDone={onDone} />
  );
}

const valuesOf = (rotation: Rotation | undefined) => ({
  people: rotation?.people ?? [],
  hours: rotation?.hours ?? [],
  name: rotation?.name ?? rotation?.id ?? 'Primary',
  source: rotation?.ical === undefined ? 'turns' : 'ical',
  ical: rotation?.ical ?? '',
  timezone: rotation?.timezone ?? OWN_ZONE,
  start: rotation?.start ?? lastHandover(serverNow()),
  every: String(rotation?.every ?? '7d'),
});

export function RotationForm({ stored, onDone }: Props) {
  const rules: Rule = {
    isOn: stored === null,
    to: NEXT,
    minutes: '10',
    fixesRules: stored === null,
  };
  const form = useUnsaved(
    `rotation ${stored?.value.id ?? ''}`,
    { ...valuesOf(stored?.value), rule: rules },
    { version: stored?.etag ?? null, isSecret: ([name]) => name === 'ical' },
  );
  const { values, field } = form;
  const { people, hours, rule } = values;
  const close = (): void => {
    form.reset();
    onDone();
  };
  // If only the rule is refused, the next attempt replaces the rotation that this one made.
  const [made, setMade] = useState<string | null>(null);
  const { name, source, ical, timezone, start, every } = values;
  const { id = made ?? newIdOf(name), overrides, fallback } = stored?.value ?? {};
  const who = source === 'ical' ? { ical } : { people, start, every };
  const rotation = { id, name, timezone, ...who, hours: unlessEmpty(hours), overrides, fallback };
  const submit = async (): Promise<void> => {
    form.requireCurrent();
    if (source === 'turns' && people.length === 0) throw new Error('Choose at least one person.');
    const etag = made === null ? (stored?.etag ?? null) : '*';
    await putVersioned(route('/v1/rotations/{id}', { id }), rotation, etag).catch(
      (error: unknown) => {
        const isTaken = etag === null && hasStatus(error, 412);
        throw isTaken ? new Error('A rotation with this name exists. Choose another name.') : error;
      },
    );
    setMade(id);
    await routeTo(`rotation:${id}`, rule);
    close();
  };
  return (
    <ActionForm className="opened" work={submit}>
      {form.notice}
      <div className="form-grid">
        <Field label="Name" required autoFocus {...field('name')} />
        <Select<string> label="Schedule" options={SOURCES} {...field('source')} />
        {source === 'ical' ? (
          <Field
            label="Calendar address"
            required
            hint="Each event names a person, in its title or as a guest"
            {...field('ical')}
          />
        ) : (
          <Select<string> label="Hand over" options={lengthsWith(every)} {...field('every')} />
        )}
      </div>
      <FirstTurn field={field} />
      <RotationHours hours={hours} onHours={field('hours').onValue} timezone={timezone} />
      {source === 'turns' && (
        <>
          <Turns people={people} onPeople={field('people').onValue} />
          {stored !== null && people.length > 0 && <Handover rotation={rotation} />}
        </>
      )}
      <RuleFields id={id} name={name} rule={rule} onRule={field('rule').onValue} />
      <div className="actions">
        <Submit>{stored === null ? 'Create rotation' : 'Save changes'}</Submit>
        <Cancel onClick={close} />
      </div>
    </ActionForm>
  );
}

function FirstTurn({
  field,
}: {
  readonly field: (
    name: 'source' | 'start' | 'timezone',
  ) => ReturnType<Bind<Record<string, string>>>;
}) {
  const [source, start, timezone] = [
    field('source').value,
    field('start').value,
    field('timezone').value,
  ];
  return (
    <Folded
      title="First turn and time zone"
      note={source === 'ical' ? timezone : `${start.replace('T', ' ')}, ${timezone}`}
    >
      <div className="form-grid">
        {source === 'turns' && (
          <Field label="First turn begins" type="datetime-local" required {...field('start')} />
        )}
        <ZoneSelect {...field('timezone')} />
      </div>
    </Folded>
  );
}

const lengthsWith = (every: string) =>
  EVERY.some(([one]) => one === every) ? EVERY : [...EVERY, [every, `Every ${every}`] as const];

interface TurnsProps {
  readonly people: string[];
  readonly onPeople: (people: string[]) => void;
}

function Turns({ people, onPeople }: TurnsProps) {
  const known = new Map(usePeople());
  const all = [...new Set([...known.keys(), ...people])];
  return (
    <div role="group" aria-label="People">
      <div className="boxes">
        <span className="muted">People:</span>
        {all.map((email) => (
          <Checkbox
            key={email}
            label={known.get(email) ?? email}
            checked={people.includes(email)}
            onCheck={(isOn) =>
              onPeople(isOn ? [...people, email] : people.filter((one) => one !== email))
            }
          />
        ))}
      </div>
      <p className="muted" role="status">
        {people.length > 0
          ? `Order: ${people.map((email) => known.get(email) ?? email).join(' → ')}`
          : 'Select them in the order of their turns. Invite missing ones under People.'}
      </p>
      <Caveats emails={people} />
    </div>
  );
}

/** What `plan` says if saving would end the present turn. */
function Handover({ rotation }: { readonly rotation: object }) {
  const file = { keepOwners: true, monitors: [], rotations: [rotation] };
  const plan = useRead(
    `plan ${JSON.stringify(file)}`,
    () => write('POST', '/v1/plan', new Unchecked(file)),
    {
      isCached: false,
    },
  );
  const note = plan.data?.pagingNotes?.find((one) => one.startsWith('On call in'));
  return note === undefined ? null : (
    <p className="duty-warning" role="status">
      {note}
    </p>
  );
}
