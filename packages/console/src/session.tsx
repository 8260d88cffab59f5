/** The signed-in user. */
import type { Scope, Selectable, SessionInput, SessionResource } from '@trustmonitor/protocol';
import { createContext, useContext, useEffect, type ReactNode } from 'react';
import { CONFIRMED, SIGNED_OUT, get, hasStatus, remove, write } from './api/client.ts';
import { liveFeed } from './api/live.ts';
import { clearVotes } from './api/region-votes.ts';
import { clearCache, followServer, useRead } from './api/resource.ts';
import { hasScope } from './model/scopes.ts';

const SessionContext = createContext<SessionResource | null>(null);

interface SignedInProps {
  /** As it was at sign-in. */
  readonly session: SessionResource;
  readonly children: ReactNode;
}

/** The server closes the event stream when a role changes or the session ends, so the session is read again then. */
export function SignedIn({ session, children }: SignedInProps) {
  const { data, error, reload } = useRead('session', (signal) => get('/v1/session', signal));
  useEffect(() => liveFeed.watch(reload), [reload]);
  useEffect(followServer, []);
  const hasEnded = hasStatus(error, 401);
  useEffect(() => {
    if (hasEnded) window.dispatchEvent(new Event(SIGNED_OUT));
  }, [hasEnded]);
  return <SessionContext value={data ?? session}>{children}</SessionContext>;
}

export function useSession(): SessionResource {
  const session = useContext(SessionContext);
  if (session === null) throw new Error('useSession was called before sign-in');
  return session;
}

/** What a role in a team can allow; the rest needs a role for everything. */
const IN_TEAMS: readonly Scope[] = [
  'monitors:write',
  'incidents:read',
  'incidents:write',
  'maintenance:write',
  'checks:run',
  'pages:read',
  'pages:write',
];

/** For this monitor or, without one, for any. */
export function useMay(scope: Scope, monitor?: Selectable): boolean {
  return may(useSession(), scope, monitor);
}

export function may(
  { scopes, teams = [] }: SessionResource,
  scope: Scope,
  monitor?: Selectable,
): boolean {
  const isFor = (team: (typeof teams)[number]): boolean =>
    hasScope(team.scopes, scope) &&
    (monitor === undefined || monitor.teams?.includes(team.id) === true);
  return hasScope(scopes, scope) || (IN_TEAMS.includes(scope) && teams.some(isFor));
}

/** Whether the user sees only the monitors of teams. */
export const useIsLimited = (): boolean => useSession().scopes.length === 0;

const LINK = /^#join=([A-Za-z0-9_-]{1,200})$/;

/** The secret of an invitation or a reset link. It stays in the URL until it is used, for a reload. */
export const linkInUrl = (): string | null => LINK.exec(window.location.hash)?.[1] ?? null;

const CODE = /^#sign-in=([A-Za-z0-9_-]{1,200})$/;

/** Returns a sign-in link's code, and removes it from the URL and the history. */
export function takeCode(): string | null {
  const code = CODE.exec(window.location.hash)?.[1] ?? null;
  if (code !== null) window.history.replaceState(null, '', window.location.pathname);
  return code;
}

const FAILED = /^#sign-in-failed=([a-z._]{1,40})$/;

/** Keyed by the codes of docs/errors.md. A URL can be forged, so no text is taken from it. */
const FAILURES: Readonly<Record<string, string>> = {
  'oidc.unavailable':
    'The identity provider is unreachable or misconfigured. Sign in with a token, or try again later.',
  'oidc.expired': 'The sign-in took over ten minutes, or started in another browser. Try again.',
  'oidc.refused': 'The identity provider refused the sign-in. Try again.',
  'oidc.unlisted':
    'You signed in with the identity provider, but have no access here. Ask this server’s operator to add your email address or one of your groups. If one is listed already, the change history has the reason: the identity provider may not have verified your address, or may have left out your groups, as Entra ID does above 200.',
};

/** Returns the identity provider's sign-in error, and removes it from the URL. */
export function takeFailure(): Error | null {
  const code = FAILED.exec(window.location.hash)?.[1];
  if (code === undefined) return null;
  window.history.replaceState(null, '', window.location.pathname);
  const known = Object.hasOwn(FAILURES, code) ? FAILURES[code] : undefined;
  return new Error(known ?? 'The sign-in did not succeed. Try again.');
}

export const signIn = (by: SessionInput): Promise<SessionResource> =>
  write('POST', '/v1/session', by);

/** Throws if the session may still be valid. */
export async function signOut(): Promise<void> {
  try {
    await remove('/v1/session', CONFIRMED);
  } catch (error) {
    // 401: the session had already ended.
    if (!hasStatus(error, 401)) throw error;
  }
}

/** Clears all data loaded during the session. */
export function forgetSession(): void {
  liveFeed.close();
  clearCache();
  clearVotes();
}
