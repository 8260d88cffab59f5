/** Somebody takes over a rotation for a time. */
import { route } from '@trustmonitor/client';
import type { OnCallResource } from '@trustmonitor/protocol';
import { useEffect, useRef, useState } from 'react';
import { remove, write } from '../api/client.ts';
import { useResource } from '../api/resource.ts';
import { ActionButton } from '../parts/act.tsx';
import { Field, Select } from '../parts/field.tsx';
import { ActionForm, Cancel, Submit } from '../parts/form.tsx';
import { Person } from '../parts/person.tsx';
import { useMay, useSession } from '../session.tsx';
import { caveatsOf } from './consequences.ts';
import { findBackups, proposeCover } from './cover.ts';
import { shiftTime } from './times.ts';

/** The user's email address; empty while it loads, and for a token. */
export function useOwnEmail(): string {
  const { user } = useSession();
  return useResource('/v1/users').data?.data.find(({ id }) => id === user?.id)?.email ?? '';
}

/** Their email addresses and names. */
export function usePeople(): (readonly [email: string, name: string])[] {
  const users = useResource('/v1/users').data?.data ?? [];
  return users.flatMap(({ email, name }) => (email === null ? [] : [[email, name] as const]));
}

/** What would keep these people from handling an alert. */
export function Caveats({ emails }: { readonly emails: readonly (string | null)[] }) {
  const users = useResource('/v1/users', { everyMs: 10_000 }).data?.data ?? [];
  const caveats = users
    .filter(({ email }) => email !== null && emails.includes(email))
    .flatMap(caveatsOf);
  return caveats.length > 0 && <p className="duty-warning">{caveats.join(' ')}</p>;
}

interface Props {
  readonly rotation: OnCallResource;
}

export function Overrides({
  rotation: { id, overrides },
  reload,
}: Props & { readonly reload: () => void }) {
  const mayRespond = useMay('incidents:write');
  if (overrides.length === 0) return null;
  return (
    <ul className="rows on-call-tools" aria-label="Overrides">
      {overrides.map(({ id: override, person, from, until, backup }) => (
        <li key={override}>
          <span className="grow">
            Override by <Person actor={person} />, {shiftTime(from)} – {shiftTime(until)}
            {backup !== undefined && (
              <>
                , with <Person actor={backup} /> as backup
              </>
            )}
          </span>
          {mayRespond && (
            <ActionButton
              work={() =>
                remove(route('/v1/rotations/{id}/overrides/{override}', { id, override })).then(
                  reload,
                )
              }
            >
              Remove override
            </ActionButton>
          )}
        </li>
      ))}
    </ul>
  );
}

type Times = Readonly<Record<'from' | 'until', string>>;

interface FormProps extends Props {
  /** As the inputs have them. The calendar shows and changes them too. */
  readonly times: Times;
  readonly onTimes: (times: Times) => void;
  /** The form takes the focus whenever this changes. */
  readonly focusKey: number;
  readonly onDone: () => void;
}

export function OverrideForm({ rotation, times, onTimes, focusKey, onDone }: FormProps) {
  const { id, shifts } = rotation;
  const [chosen, setChosen] = useState('');
  const fields = useRef<HTMLDivElement>(null);
  useEffect(() => {
    fields.current?.querySelector('select')?.focus({ preventScroll: true });
    fields.current?.closest('form')?.scrollIntoView({ block: 'nearest' });
  }, [focusKey]);
  const field = (name: keyof Times) => ({
    value: times[name],
    onValue: (value: string) => onTimes({ ...times, [name]: value }),
  });
  const [people, own] = [usePeople(), useOwnEmail()];
  const known = people.map(([email]) => email);
  const person = chosen || proposeCover(shifts, times, { own, known });
  const [chosenBackup, setBackup] = useState<string | null>(null);
  const { replaced, hasThird } = findBackups(shifts, times, person);
  const others = people.filter(([email]) => email !== person);
  const wanted = chosenBackup ?? (hasThird ? '' : replaced);
  const backup = others.find(([email]) => email === wanted);
  const first = people.find(([email]) => email === person)?.[1] ?? 'the person on call';
  const next =
    backup?.[1] ??
    (hasThird ? 'the next person of the rotation' : 'your shared channels again, such as the chat');
  const submit = async (): Promise<void> => {
    await write('POST', route('/v1/rotations/{id}/overrides', { id }), {
      person,
      ...(backup && { backup: backup[0] }),
      from: new Date(times.from).toISOString(),
      until: new Date(times.until).toISOString(),
    });
    onDone();
  };
  return (
    <ActionForm className="opened" work={submit}>
      <div className="form-grid" ref={fields}>
        <Select<string>
          label="Who takes over"
          required
          options={[['', 'Choose'], ...people]}
          value={person}
          onValue={setChosen}
        />
        <Field label="From" type="datetime-local" required {...field('from')} />
        <Field label="Until" type="datetime-local" required {...field('until')} />
        <Select<string>
          label="Backup"
          options={[['', hasThird ? 'Next in the rotation' : 'Nobody'], ...others]}
          value={backup?.[0] ?? ''}
          onValue={setBackup}
        />
      </div>
      <p className="muted">
        If {first} does not answer, an escalation to the next person notifies {next}.
      </p>
      <Caveats emails={[person, backup?.[0] ?? null]} />
      <div className="actions">
        <Submit>Save override</Submit>
        <Cancel onClick={onDone} />
      </div>
    </ActionForm>
  );
}
