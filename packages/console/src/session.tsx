/** The signed-in user. */
import type { Scope, SessionResource } from '@trustmonitor/protocol';
import { createContext, useContext } from 'react';
import { ApiProblem, remove, write } from './api/client.ts';
import { liveFeed } from './api/live.ts';
import { clearVotes } from './api/region-votes.ts';
import { forgetAll } from './api/resource.ts';
import { hasScope } from './model/scopes.ts';

export const SessionContext = createContext<SessionResource | null>(null);

export function useSession(): SessionResource {
  const session = useContext(SessionContext);
  if (session === null) throw new Error('shown before anybody was signed in');
  return session;
}

export const useMay = (scope: Scope): boolean => hasScope(useSession().scopes, scope);

const CODE = /^#sign-in=([A-Za-z0-9_-]{1,200})$/;

/** The code that a link brought, once: it leaves the address bar and the history at once. */
export function takeCode(): string | null {
  const code = CODE.exec(window.location.hash)?.[1] ?? null;
  if (code !== null) window.history.replaceState(null, '', window.location.pathname);
  return code;
}

const FAILED = /^#sign-in-failed=([a-z._]{1,40})$/;

/** Keyed by the codes of docs/errors.md. A URL can be forged, so no text is taken from it. */
const FAILURES: Readonly<Record<string, string>> = {
  'oidc.unavailable':
    'The identity provider does not answer, or is not set up as this server expects. Sign in with a token, or try again later.',
  'oidc.expired':
    'The sign-in took too long, or began in another browser. Begin again: it has to end within ten minutes.',
  'oidc.refused': 'The identity provider refused the sign-in. Try again.',
  'oidc.unlisted':
    'You signed in with the identity provider, but have no access here. Ask this server’s operator to add your verified email address or one of your groups.',
};

/** Why a sign-in with the identity provider came to nothing, once. */
export function takeFailure(): Error | null {
  const code = FAILED.exec(window.location.hash)?.[1];
  if (code === undefined) return null;
  window.history.replaceState(null, '', window.location.pathname);
  return new Error(FAILURES[code] ?? 'The sign-in did not succeed. Try again.');
}

export const signIn = (by: { token: string } | { code: string }): Promise<SessionResource> =>
  write<SessionResource>('POST', '/v1/session', by);

/** Throws where the server still knows the session afterwards, or may. */
export async function signOut(): Promise<void> {
  try {
    await remove('/v1/session');
  } catch (error) {
    // There was none any more.
    if (!(error instanceof ApiProblem && error.status === 401)) throw error;
  }
}

/** However a session ended, nothing that was read in it is left. */
export function forgetSession(): void {
  liveFeed.close();
  forgetAll();
  clearVotes();
}
