/** The root component: the session and the current page. */
import type { SessionResource } from '@trustmonitor/protocol';
import { useEffect, useMemo, useState } from 'react';
import { SIGNED_OUT, getOptional, hasStatus, ApiProblem } from './api/client.ts';
import { asError } from './model/errors.ts';
import { forgetUnsaved } from './model/unsaved.ts';
import { navigate, usePath } from './navigation.tsx';
import { ErrorMessage, Loading } from './parts/basics.tsx';
import { OpenAlertList } from './responding/list.tsx';
import { JustJoined } from './overview/advice.tsx';
import { Boundary } from './parts/boundary.tsx';
import { Shell } from './shell/shell.tsx';
import { PageOf } from './page-of.tsx';
import { lazyPart } from './parts/lazy.tsx';
import { paths, routeOf } from './routes.ts';
import {
  SignedIn,
  forgetSession,
  linkInUrl,
  signIn,
  signOut,
  takeCode,
  takeFailure,
} from './session.tsx';

type State =
  | { readonly is: 'asking' }
  | { readonly is: 'signed-out'; readonly fault: Error | null }
  | { readonly is: 'signed-in'; readonly session: SessionResource }
  | { readonly is: 'away'; readonly error: Error };

const SignIn = lazyPart(async () => (await import('./sign-in/sign-in.tsx')).SignIn, <Loading />);
const Join = lazyPart(async () => (await import('./sign-in/join.tsx')).Join, <Loading />);
const OwnChannels = lazyPart(
  async () => (await import('./on-call/own-channels.tsx')).OwnChannels,
  null,
);

/** An invitation or a reset link comes before the session: it may be for somebody else. */
export function App() {
  const [link, setLink] = useState(linkInUrl);
  const [isNew, setNew] = useState(false);
  useEffect(() => {
    const read = (): void => setLink(linkInUrl());
    window.addEventListener('hashchange', read);
    return () => window.removeEventListener('hashchange', read);
  }, []);
  if (link === null) {
    return (
      <JustJoined value={isNew ? <OwnChannels onDismiss={() => setNew(false)} /> : null}>
        <Console />
      </JustJoined>
    );
  }
  const leave = (hasJoined: boolean): void => {
    setNew(hasJoined);
    forgetSession();
    pending = null;
    navigate(paths.overview, { replace: true });
    setLink(null);
  };
  return (
    <Boundary>
      <Join key={link} link={link} onDone={leave} />
    </Boundary>
  );
}

function Console() {
  const [state, setState] = useState<State>({ is: 'asking' });
  const path = usePath();
  const route = useMemo(() => routeOf(path), [path]);
  const start = (): void => {
    void loadSession().then(setState);
  };
  useEffect(start, []);
  useEffect(() => {
    const leave = (): void => setState({ is: 'signed-out', fault: null });
    window.addEventListener(SIGNED_OUT, leave);
    return () => window.removeEventListener(SIGNED_OUT, leave);
  }, []);
  // A sign-in link that is pasted into this tab changes only the hash, and loads no page.
  useEffect(() => {
    if (state.is !== 'signed-out') return;
    window.addEventListener('hashchange', start);
    return () => window.removeEventListener('hashchange', start);
  }, [state.is]);
  useEffect(() => {
    if (state.is !== 'signed-in') forgetSession();
  }, [state.is]);

  switch (state.is) {
    case 'asking':
      return <Loading />;
    case 'away':
      return (
        <>
          {state.error instanceof ApiProblem && state.error.code === 'postgres.unavailable' && (
            <main className="without-database">
              <OpenAlertList mayWrite />
            </main>
          )}
          <ErrorMessage error={state.error} retry={start} />
        </>
      );
    case 'signed-out':
      return (
        <Boundary>
          <SignIn
            fault={state.fault}
            onSignedIn={(session) => setState({ is: 'signed-in', session })}
          />
        </Boundary>
      );
    case 'signed-in':
      return (
        <SignedIn session={state.session}>
          <Shell
            route={route}
            onSignOut={async () => {
              await signOut();
              forgetUnsaved();
              setState({ is: 'signed-out', fault: null });
            }}
          >
            <Boundary key={path}>
              <PageOf route={route} />
            </Boundary>
          </Shell>
        </SignedIn>
      );
  }
}

/** A sign-in link's code takes precedence over an existing session. Requested only once. */
let pending: Promise<State> | null = null;

function loadSession(): Promise<State> {
  const code = takeCode();
  if (code === null && pending !== null) return pending;
  pending = code === null ? bySession(takeFailure()) : byCode(code);
  void pending.then((state) => {
    if (state.is !== 'signed-in') pending = null;
  });
  return pending;
}

async function byCode(code: string): Promise<State> {
  try {
    return { is: 'signed-in', session: await signIn({ code }) };
  } catch (error) {
    return bySession(asError(error));
  }
}

async function bySession(fault: Error | null): Promise<State> {
  try {
    const session = await getOptional('/v1/session');
    return session === null ? { is: 'signed-out', fault } : { is: 'signed-in', session };
  } catch (error) {
    if (hasStatus(error, 401)) return { is: 'signed-out', fault };
    return { is: 'away', error: asError(error) };
  }
}
