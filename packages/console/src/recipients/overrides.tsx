/** Somebody takes over a rotation for a time. */
import { route } from '@trustmonitor/client';
import type { OnCallResource } from '@trustmonitor/protocol';
import { remove, write } from '../api/client.ts';
import { useResource } from '../api/resource.ts';
import { ActionButton } from '../parts/act.tsx';
import { Field, Select } from '../parts/field.tsx';
import { ActionForm, Cancel, Submit, useFields } from '../parts/form.tsx';
import { useMay, useSession } from '../session.tsx';
import { caveatsOf } from './consequences.ts';
import { inADay, inputTime, shiftTime } from './times.ts';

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
      {overrides.map(({ id: override, person, from, until }) => (
        <li key={override}>
          <span className="grow">
            Override by {person}, {shiftTime(from)} – {shiftTime(until)}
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

export function OverrideForm({
  rotation: { id },
  onDone,
}: Props & { readonly onDone: () => void }) {
  const { values, field } = useFields({
    person: '',
    from: inputTime(Date.now()),
    until: inADay(Date.now()),
  });
  const [people, own] = [usePeople(), useOwnEmail()];
  const person = values.person || own;
  const submit = async (): Promise<void> => {
    const times = {
      from: new Date(values.from).toISOString(),
      until: new Date(values.until).toISOString(),
    };
    await write('POST', route('/v1/rotations/{id}/overrides', { id }), { person, ...times });
    onDone();
  };
  return (
    <ActionForm className="opened" work={submit}>
      <div className="form-grid">
        <Select<string>
          label="Who takes over"
          required
          options={[['', 'Choose'], ...people]}
          {...field('person')}
          value={person}
        />
        <Field label="From" type="datetime-local" required {...field('from')} />
        <Field label="Until" type="datetime-local" required {...field('until')} />
      </div>
      <Caveats emails={[person]} />
      <div className="actions">
        <Submit>Save override</Submit>
        <Cancel onClick={onDone} />
      </div>
    </ActionForm>
  );
}
