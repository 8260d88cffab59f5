/** The account page: one's own passkeys, password and sessions. */
import { route } from '@trustmonitor/client';
import type { AccountResource } from '@trustmonitor/protocol';
import { useState } from 'react';
import { SIGNED_OUT, get, remove, write } from '../api/client.ts';
import { reloadAll, useResource } from '../api/resource.ts';
import { OwnChannels } from '../on-call/own-channels.tsx';
import { ActionButton } from '../parts/act.tsx';
import { LoadState, PageHead, Section } from '../parts/basics.tsx';
import { ActionForm, Submit } from '../parts/form.tsx';
import { Ago, Moment } from '../parts/time.tsx';
import { signOut, useSession } from '../session.tsx';
import { EmailField, NewPasswordField } from '../sign-in/fields.tsx';
import { NO_PASSKEYS, createPasskey, hasPasskeys } from '../sign-in/passkeys.ts';
import { roleWords } from './roles.tsx';
import { Sessions } from './sessions.tsx';
import { Totp } from './totp.tsx';
import { showToast } from '../model/toast.ts';
import { useNow } from '../model/now.ts';

export function AccountPage() {
  const { name, user, teams = [], needsAccount } = useSession();
  const roles = teams.map(({ id, role }) => roleWords({ role, team: id }, teams));
  return (
    <>
      <PageHead
        title="Your account"
        lead={
          <p>
            Signed in {user === undefined ? 'with the token' : 'as'} <bdi>{name}</bdi>
            {roles.length > 0 && ` · ${roles.join(', ')}`}
          </p>
        }
      />
      {user !== undefined && <OwnChannels />}
      <div className="columns">
        {needsAccount === true && <FirstAccount />}
        {user?.kind === 'account' && <Ways />}
        <Section title="Sessions">
          <Sessions />
        </Section>
      </div>
    </>
  );
}

/** The admin invites themselves, and opens the link. */
function FirstAccount() {
  const [email, setEmail] = useState('');
  const submit = async (): Promise<void> => {
    const { data } = await get('/v1/users');
    const id = data.find((user) => user.email === email.toLowerCase())?.id;
    // An earlier try may have stopped at the link.
    const { url } = await (id === undefined
      ? write('POST', '/v1/users', { email, roles: [{ role: 'admin' }], mail: false })
      : write('POST', route('/v1/users/{id}/links', { id }), undefined));
    window.location.hash = new URL(url).hash;
  };
  return (
    <Section title="First account">
      <p className="muted">
        It is an admin, and signs in with a passkey or a password on any device.
      </p>
      <ActionForm className="form-row" work={submit} hasErrorBelow>
        <EmailField value={email} onValue={setEmail} />
        <Submit>Create account</Submit>
      </ActionForm>
    </Section>
  );
}

function Ways() {
  const account = useResource('/v1/account');
  const nowMs = useNow(10_000);
  if (account.data === null) return <LoadState of={account} />;
  const { changeableUntil } = account.data;
  // A change may end the other sessions, which are listed beside these.
  const props = { account: account.data, reload: reloadAll };
  const isLocked = Date.parse(changeableUntil) < nowMs;
  const again = async (): Promise<void> => {
    await signOut();
    window.dispatchEvent(new Event(SIGNED_OUT));
  };
  return (
    <div>
      {isLocked && (
        <p className="invitation">
          <span className="grow">To change how you sign in, confirm that it is you.</span>
          <ActionButton work={again}>Sign in again</ActionButton>
        </p>
      )}
      <fieldset className="bare" disabled={isLocked}>
        <Passkeys {...props} />
        <Password {...props} />
        {account.data.hasPassword && <Totp isOn={account.data.hasTotp} reload={account.reload} />}
      </fieldset>
    </div>
  );
}

interface WayProps {
  readonly account: AccountResource;
  readonly reload: () => void;
}

function Passkeys({ account: { passkeys }, reload }: WayProps) {
  const add = async (): Promise<void> => {
    const passkey = await createPasskey(
      await write('POST', '/v1/account/passkey-options', undefined),
    );
    await write('POST', '/v1/account/passkeys', { passkey });
    reload();
  };
  return (
    <Section title="Passkeys">
      <ul className="rows">
        {passkeys.map(({ id, name, createdAt, lastUsedAt }) => (
          <li key={id}>
            <div className="grow">
              <b>{name}</b>
              <p className="muted">
                Added <Moment at={createdAt} show="day" />
                {lastUsedAt !== null && (
                  <>
                    {' '}
                    · used <Ago at={lastUsedAt} />
                  </>
                )}
              </p>
            </div>
            <ActionButton
              className="danger"
              work={() => remove(route('/v1/account/passkeys/{id}', { id })).then(reload)}
            >
              Remove
            </ActionButton>
          </li>
        ))}
      </ul>
      {hasPasskeys() ? (
        <div className="actions">
          <ActionButton work={add}>Add passkey</ActionButton>
        </div>
      ) : (
        <p className="muted">{NO_PASSKEYS}</p>
      )}
    </Section>
  );
}

function Password({ account: { hasPassword, passkeys }, reload }: WayProps) {
  const [password, setPassword] = useState('');
  const submit = async (): Promise<void> => {
    await write('PUT', '/v1/account/password', { password });
    setPassword('');
    showToast('Password saved. Your other sessions have ended.');
    reload();
  };
  return (
    <Section title="Password">
      <ActionForm className="form-row" work={submit} hasErrorBelow>
        <NewPasswordField value={password} onValue={setPassword} />
        <Submit className="">{hasPassword ? 'Change password' : 'Set password'}</Submit>
      </ActionForm>
      {hasPassword && passkeys.length > 0 && (
        <div className="actions">
          <ActionButton className="danger" work={() => remove('/v1/account/password').then(reload)}>
            Remove password
          </ActionButton>
        </div>
      )}
    </Section>
  );
}
