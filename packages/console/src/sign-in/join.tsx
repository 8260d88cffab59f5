/** Opens an invitation or a reset link: the person chooses a passkey or a password. */
import type { JoinInput, LinkResource } from '@trustmonitor/protocol';
import { useState } from 'react';
import { write } from '../api/client.ts';
import { useRead } from '../api/resource.ts';
import { ErrorMessage, Loading } from '../parts/basics.tsx';
import { Brand } from '../parts/brand.tsx';
import { Field } from '../parts/field.tsx';
import { ActionForm, Submit, useFields } from '../parts/form.tsx';
import { CodeField, NewPasswordField, TrustField } from './fields.tsx';
import { NO_PASSKEYS, createPasskey, hasPasskeys } from './passkeys.ts';

interface JoinProps {
  readonly link: string;
  /** Called once the person has signed in, or gives up. */
  readonly onDone: (hasJoined: boolean) => void;
}

const describe = (link: string) => write('POST', '/v1/session/link', { link });

export function Join(props: JoinProps) {
  const { link, onDone } = props;
  const { data, error } = useRead(link, () => describe(link), { isCached: false });
  if (data === null && error === null) return <Loading />;
  return (
    <main className="sign-in">
      <Brand />
      {data === null ? (
        <>
          <h1>This link can’t be opened</h1>
          <ErrorMessage error={error} retry={() => onDone(false)} words="Go to sign-in" />
        </>
      ) : (
        <Choose {...props} about={data} />
      )}
    </main>
  );
}

function Choose({ link, about, onDone }: JoinProps & { readonly about: LinkResource }) {
  const { values, field } = useFields({ name: about.name, password: '', totp: '', trusted: true });
  const [isByPasskey, setByPasskey] = useState(hasPasskeys);
  const submit = async (): Promise<void> => {
    const { name, password, totp, trusted } = values;
    // The options of the page's first load may have expired.
    const way: Partial<JoinInput> = isByPasskey
      ? { passkey: await createPasskey((await describe(link)).passkeyOptions) }
      : { password };
    const body = { link, name, trusted, ...way, ...(about.needsTotp && { totp }) };
    await write('POST', '/v1/session/join', body);
    onDone(about.isInvitation);
  };
  return (
    <>
      <h1>{about.isInvitation ? 'Create your account' : 'Reset your sign-in'}</h1>
      <ActionForm work={submit}>
        <Field
          label="Email"
          value={about.email}
          onValue={() => undefined}
          autoComplete="username"
          readOnly
        />
        {about.isInvitation && (
          <Field
            label="Your name"
            autoComplete="name"
            required
            maxLength={100}
            {...field('name')}
          />
        )}
        {!isByPasskey && <NewPasswordField {...field('password')} />}
        {about.needsTotp && <CodeField {...field('totp')} />}
        <TrustField {...field('trusted')} />
        <Submit>{isByPasskey ? 'Create passkey' : 'Set password'}</Submit>
        {isByPasskey && (
          <p className="muted">You sign in with your fingerprint, face or screen lock.</p>
        )}
      </ActionForm>
      {hasPasskeys() ? (
        <p className="other-ways">
          <button type="button" className="quiet" onClick={() => setByPasskey(!isByPasskey)}>
            Use a {isByPasskey ? 'password' : 'passkey'} instead
          </button>
        </p>
      ) : (
        <p className="muted">{NO_PASSKEYS}</p>
      )}
    </>
  );
}
