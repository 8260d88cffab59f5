/** One row of the People page, and what an admin can do with it. */
import { route } from '@trustmonitor/client';
import type { RoleGrant, TeamResource, UserLink, UserResource } from '@trustmonitor/protocol';
import { useState } from 'react';
import { remove, write } from '../api/client.ts';
import { ActionButton } from '../parts/act.tsx';
import { Copyable } from '../parts/basics.tsx';
import { ActionForm, Submit } from '../parts/form.tsx';
import { Ago, Moment } from '../parts/time.tsx';
import { useMay, useSession } from '../session.tsx';
import { GrantFields, roleWords } from './roles.tsx';
import { Sessions } from './sessions.tsx';
import { showToast } from '../model/toast.ts';
import { LoopbackWarning } from '../parts/loopback-warning.tsx';

interface PersonProps {
  readonly user: UserResource;
  readonly teams: readonly TeamResource[];
  /** The teams in which the signed-in user can give roles. */
  readonly managed: readonly TeamResource[];
  readonly reload: () => void;
}

const KINDS = { account: null, oidc: 'Single sign-on', token: 'API token' } as const;

export function Person(props: PersonProps) {
  const { user, teams, managed } = props;
  const [isOpen, setOpen] = useState(false);
  const isSelf = useSession().user?.id === user.id;
  const mayManage =
    useMay('admin') || user.roles.every(({ team }) => managed.some(({ id }) => id === team));
  const tag = isSelf ? 'You' : user.state === 'invited' ? 'Invited' : KINDS[user.kind];
  return (
    <li>
      <div className="grow">
        <b>
          <bdi>{user.name}</bdi>
        </b>{' '}
        {tag !== null && <span className="tag">{tag}</span>}
        {user.email !== null && <p className="muted">{user.email}</p>}
      </div>
      <div className="grow">
        {user.roles.map((grant) => roleWords(grant, teams)).join(', ')}
        {user.lastSeenAt !== null && (
          <p className="muted">
            Seen <Ago at={user.lastSeenAt} />
          </p>
        )}
      </div>
      <div className="manage">
        {mayManage && !isSelf && (
          <button
            type="button"
            aria-expanded={isOpen}
            aria-label={`Manage ${user.name}`}
            onClick={() => setOpen(!isOpen)}
          >
            Manage
          </button>
        )}
      </div>
      {isOpen && <Manage {...props} />}
    </li>
  );
}

function Manage({ user, managed, reload }: PersonProps) {
  const { id, kind, state } = user;
  const [link, setLink] = useState<UserLink | null>(null);
  const renew = async () =>
    setLink(await write('POST', route('/v1/users/{id}/links', { id }), undefined));
  return (
    <div className="opened">
      {kind === 'account' && <RolesForm user={user} teams={managed} onSaved={reload} />}
      {state === 'active' && <Sessions user={id} />}
      <div className="actions">
        {kind === 'account' && (
          <ActionButton work={renew}>
            {state === 'invited' ? 'Renew invitation' : 'Create reset link'}
          </ActionButton>
        )}
        <ActionButton
          className="danger"
          work={() => remove(route('/v1/users/{id}', { id })).then(reload)}
        >
          {kind === 'token' ? 'Revoke token' : 'Remove person'}
        </ActionButton>
      </div>
      {link !== null && <ShownLink key={link.url} link={link} />}
    </div>
  );
}

interface RolesProps {
  readonly user: UserResource;
  readonly teams: readonly TeamResource[];
  readonly onSaved: () => void;
}

function RolesForm({ user, teams, onSaved }: RolesProps) {
  const [roles, setRoles] = useState<RoleGrant[]>(user.roles);
  const free = teams.find(({ id }) => roles.every(({ team }) => team !== id));
  const submit = async (): Promise<void> => {
    await write('PUT', route('/v1/users/{id}/roles', { id: user.id }), { roles });
    showToast(user.state === 'invited' ? 'Roles saved. Renew the invitation.' : 'Roles saved');
    onSaved();
  };
  return (
    <ActionForm className="editor-form" work={submit}>
      {roles.map((grant, i) => (
        <div key={i} className="form-row">
          <GrantFields
            value={grant}
            onValue={(one) => setRoles(roles.with(i, one))}
            teams={teams}
          />
          {roles.length > 1 && (
            <button type="button" onClick={() => setRoles(roles.toSpliced(i, 1))}>
              Remove role
            </button>
          )}
        </div>
      ))}
      <div className="actions">
        <Submit disabled={JSON.stringify(roles) === JSON.stringify(user.roles)}>Save roles</Submit>
        {free !== undefined && (
          <button
            type="button"
            onClick={() => setRoles([...roles, { role: 'editor', team: free.id }])}
          >
            Add role in a team
          </button>
        )}
      </div>
    </ActionForm>
  );
}

export function ShownLink({ link }: { readonly link: UserLink }) {
  const { user, url, expiresAt, isMailed, mailError } = link;
  return (
    <div className="shown-link" role="status">
      <p>
        {isMailed ? 'This link was emailed to' : 'Send this link to'} <b>{user.email}</b>. It works
        once, until <Moment at={expiresAt} />.
      </p>
      {mailError !== null && <p className="warn">It could not be emailed: {mailError}</p>}
      <Copyable text={url} label="the link" />
      <LoopbackWarning />
    </div>
  );
}
