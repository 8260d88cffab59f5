/** Sign-in with a passkey, a password, an identity provider or an API token. The address stays as it is. */
import type { SessionResource, SignInWays } from '@trustmonitor/protocol';
import { useState } from 'react';
import { ApiProblem, write } from '../api/client.ts';
import { useResource } from '../api/resource.ts';
import { ActionButton } from '../parts/act.tsx';
import { Copyable, ErrorMessage, Loading } from '../parts/basics.tsx';
import { Field } from '../parts/field.tsx';
import { Brand } from '../parts/brand.tsx';
import { ActionForm, Submit, useFields } from '../parts/form.tsx';
import { signIn } from '../session.tsx';
import { CodeField, EmailField, Or, TrustField } from './fields.tsx';
import { hasPasskeys, presentPasskey } from './passkeys.ts';
import { currentPath } from '../base.ts';

interface WayProps {
  readonly onSignedIn: (session: SessionResource) => void;
}

interface SignInProps extends WayProps {
  /** Why a sign-in link or the identity provider failed. */
  readonly fault: Error | null;
}

export function SignIn({ onSignedIn, fault }: SignInProps) {
  const { data: ways, error } = useResource('/v1/session/ways', { everyMs: 15_000 });
  const [way, setWay] = useState<'account' | 'token' | 'reset'>('account');
  const accounts = ways?.accounts;
  const link = (to: typeof way, words: string) => (
    <button type="button" className="quiet" onClick={() => setWay(to)}>
      {words}
    </button>
  );
  if (ways === null && error === null) return <Loading />;
  return (
    <main className="sign-in">
      <Brand />
      <h1>{way === 'reset' ? 'Reset your sign-in' : 'Sign in'}</h1>
      {way === 'account' && <ErrorMessage error={fault} />}
      {way === 'account' && <ByProvider oidc={ways?.oidc ?? null} />}
      {(accounts === undefined || way === 'token') && <ByToken onSignedIn={onSignedIn} />}
      {accounts !== undefined && (
        <>
          {way === 'account' && <ByAccount onSignedIn={onSignedIn} />}
          {way === 'reset' && <Reset canReset={accounts.canReset} />}
          <p className="other-ways">
            {way === 'account' ? link('reset', 'Can’t sign in?') : link('account', 'Back')}
            {way === 'account' && link('token', 'Use an API token')}
          </p>
        </>
      )}
    </main>
  );
}

function ByAccount({ onSignedIn }: WayProps) {
  const { values, field } = useFields({ email: '', password: '', totp: '', trusted: true });
  const [needsCode, setNeedsCode] = useState(false);
  const { totp, ...given } = values;
  const byPasskey = async (): Promise<void> => {
    const passkey = await presentPasskey(
      await write('POST', '/v1/session/passkey-options', undefined),
    );
    onSignedIn(await write('POST', '/v1/session/passkey', { passkey, trusted: given.trusted }));
  };
  const byPassword = async (): Promise<void> => {
    try {
      const body = needsCode ? { ...given, totp } : given;
      onSignedIn(await write('POST', '/v1/session/password', body));
    } catch (error) {
      if (!(error instanceof ApiProblem && error.code === 'auth.code_required')) throw error;
      setNeedsCode(true);
    }
  };
  return (
    <>
      {hasPasskeys() && (
        <div className="provider">
          <ActionButton className="primary" work={byPasskey}>
            Sign in with a passkey
          </ActionButton>
          <Or />
        </div>
      )}
      <ActionForm work={byPassword}>
        <EmailField {...field('email')} />
        <Field
          label="Password"
          type="password"
          autoComplete="current-password"
          required
          {...field('password')}
        />
        {needsCode && <CodeField {...field('totp')} />}
        <Submit className={hasPasskeys() ? 'wide' : 'primary'}>Sign in</Submit>
      </ActionForm>
      <TrustField {...field('trusted')} />
    </>
  );
}

function Reset({ canReset }: { readonly canReset: boolean }) {
  const [email, setEmail] = useState('');
  const [isSent, setSent] = useState(false);
  const submit = async (): Promise<void> => {
    await write('POST', '/v1/session/reset', { email });
    setSent(true);
  };
  if (isSent) {
    return (
      <p role="status">If {email} has an account, a link is on its way. It works for one hour.</p>
    );
  }
  return (
    <>
      {canReset && (
        <ActionForm work={submit}>
          <EmailField value={email} onValue={setEmail} />
          <Submit>Email me a link</Submit>
        </ActionForm>
      )}
      <p>An admin can create a link for you under People, or on the server:</p>
      <Copyable text="trustmonitor users reset EMAIL" label="the command that prints a link" />
    </>
  );
}

function ByToken({ onSignedIn }: WayProps) {
  const { values, field } = useFields({ token: '', trusted: false });
  return (
    <>
      <ActionForm work={async () => onSignedIn(await signIn(values))}>
        <Field
          label="API token"
          type="password"
          name="token"
          autoComplete="current-password"
          placeholder="tm_…"
          required
          autoFocus
          hint="The browser keeps a session, not the token."
          {...field('token')}
        />
        <Submit disabled={values.token === ''}>Sign in</Submit>
      </ActionForm>
      <TrustField {...field('trusted')} />
      <details>
        <summary>Where is my token?</summary>
        <p>On the machine where it runs, this prints a link that signs you in:</p>
        <Copyable text="trustmonitor console" label="the command that prints a link" />
        <p>
          Put <code>docker exec trustmonitor</code> before it for a container, <code>sudo</code> for
          an installed server, or <code>npx</code> in a clone.
        </p>
        <p>
          A local stack keeps its token in <code>.trustmonitor/admin.token</code>. Elsewhere it is
          in the file that <code>TM_ADMIN_TOKEN_FILE</code> names.
        </p>
      </details>
    </>
  );
}

/** Renders nothing without a provider, and a notice if it is unreachable. */
function ByProvider({ oidc }: Pick<SignInWays, 'oidc'>) {
  if (oidc === null) return null;
  const { name, url, isReachable } = oidc;
  const here = currentPath() + window.location.search;
  return (
    <div className="provider">
      {isReachable ? (
        <a className="button primary" href={`${url}?next=${encodeURIComponent(here)}`}>
          Sign in with {name}
        </a>
      ) : (
        <p className="warn" role="status">
          {name} is unreachable or misconfigured. You can still sign in with a token.
        </p>
      )}
      <Or />
    </div>
  );
}
