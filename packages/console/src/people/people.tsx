/** The People page: who has access, invitations, and teams. */
import type { RoleGrant, TeamResource, UserLink } from '@trustmonitor/protocol';
import { useState } from 'react';
import { write } from '../api/client.ts';
import { useResource } from '../api/resource.ts';
import { LoadState, PageHead, Section } from '../parts/basics.tsx';
import { Field } from '../parts/field.tsx';
import { ActionForm, Submit } from '../parts/form.tsx';
import { useUnsaved } from '../parts/unsaved.tsx';
import { useMay, useSession } from '../session.tsx';
import { Person, ShownLink } from './person.tsx';
import { GrantFields, roleHint } from './roles.tsx';
import { Teams } from './teams.tsx';

export function PeoplePage() {
  const users = useResource('/v1/users', { everyMs: 10_000 });
  const teams = useResource('/v1/teams');
  const isAdmin = useMay('admin');
  const own = useSession().teams ?? [];
  const all = teams.data?.data ?? [];
  const managed = all.filter(
    ({ id }) => isAdmin || own.some((team) => team.id === id && team.role === 'admin'),
  );
  const mayManage = isAdmin || managed.length > 0;
  return (
    <>
      <PageHead title="People" lead={<p>Who can sign in, and what they can do.</p>} />
      {mayManage && <Invite teams={managed} onInvited={users.reload} />}
      <Section title="Members">
        <LoadState of={users} />
        <ul className="rows people">
          {users.data?.data.map((user) => (
            <Person key={user.id} user={user} teams={all} managed={managed} reload={users.reload} />
          ))}
        </ul>
      </Section>
      {(isAdmin || all.length > 0) && <Teams teams={teams} />}
    </>
  );
}

interface InviteProps {
  readonly teams: readonly TeamResource[];
  readonly onInvited: () => void;
}

function Invite({ teams, onInvited }: InviteProps) {
  const team = useMay('admin') ? undefined : teams[0]?.id;
  const first: RoleGrant = { role: 'responder', ...(team !== undefined && { team }) };
  const form = useUnsaved('invitation', { email: '', grant: first });
  const { email, grant } = form.values;
  const [link, setLink] = useState<UserLink | null>(null);
  const submit = async (): Promise<void> => {
    setLink(await write('POST', '/v1/users', { email, roles: [grant] }));
    form.change({ email: '' });
    onInvited();
  };
  return (
    <Section title="Invitation">
      <ActionForm className="form-row" work={submit} hasErrorBelow>
        <Field
          label="Email"
          type="email"
          autoComplete="off"
          placeholder="ada@example.com"
          required
          autoFocus
          {...form.field('email')}
        />
        <GrantFields {...form.field('grant')} teams={teams} />
        <Submit>Invite</Submit>
      </ActionForm>
      <p className="muted role-hint">{roleHint(grant.role)}</p>
      {link !== null && <ShownLink key={link.url} link={link} />}
    </Section>
  );
}
