/** Approves the sign-in that `trustmonitor login` has asked for. */
import { route } from '@trustmonitor/client';
import { showLoginCode } from '@trustmonitor/protocol';
import { useState } from 'react';
import { write } from '../api/client.ts';
import { Link } from '../navigation.tsx';
import { ActionButton } from '../parts/act.tsx';
import { PageHead, Section } from '../parts/basics.tsx';
import { paths } from '../routes.ts';
import { useSession } from '../session.tsx';

export function LoginPage({ id: hash }: { readonly id: string }) {
  const { name } = useSession();
  const [isApproved, setApproved] = useState(false);
  const approve = async (): Promise<void> => {
    await write('PUT', route('/v1/session/logins/{hash}', { hash }), undefined);
    setApproved(true);
  };
  return (
    <>
      <PageHead title="Command line sign-in" />
      <Section title={`Code ${showLoginCode(hash)}`}>
        {isApproved ? (
          <p role="status">
            The command line is signed in. You can end its session under{' '}
            <Link to={paths.account}>Your account</Link>.
          </p>
        ) : (
          <>
            <p>
              Approve only if you have just run <code>trustmonitor login</code> yourself, and your
              terminal shows this code. It can then do all that <bdi>{name}</bdi> may do, for up to
              30 days.
            </p>
            <p>
              <ActionButton className="primary" work={approve}>
                Approve sign-in
              </ActionButton>
            </p>
          </>
        )}
      </Section>
    </>
  );
}
