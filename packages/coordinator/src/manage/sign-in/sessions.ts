/** Begins and ends sessions of the console, for every way to sign in. */
import type { SessionInput, SignInCode, Uuid7 } from '@trustmonitor/protocol';
import { TrustMonitorError, isTrustMonitorError } from '@trustmonitor/protocol';
import { noteSignIn } from '../../platform/accounts/accounts-table.ts';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import type { Queryable, Database } from '../../platform/store/database.ts';
import {
  deleteSession,
  insertSignInCode,
  takeSignInCode,
  insertSession,
  useSession,
} from './sessions-table.ts';
import { nameActor, type StoredToken } from '../../platform/accounts/tokens-table.ts';
import { hashToken, newSecret } from '../../platform/runtime/token.ts';
import { findToken } from './find-token.ts';
import { admit, nameOf, whyRefused } from './oidc/people.ts';
import type { Person } from './oidc/provider.ts';
import type { OidcSettings } from './oidc/settings.ts';
import type { Visitor } from './visitor.ts';

const SESSION_HOURS = 7 * 24;
const TRUSTED_HOURS = 30 * 24;
const CODE_MINUTES = 30;

export interface NewSession {
  /** The cookie's value. */
  readonly id: string;
  readonly endsAt: Date;
  readonly token: StoredToken;
}

export function signIn(
  database: Database,
  given: SessionInput,
  visitor: Visitor,
): Promise<NewSession> {
  return database.transaction(async (tx) => {
    const detail = { by: 'code' in given ? 'code' : 'token' };
    return beginSession(tx, await tokenOf(tx, given), visitor, { trusted: given.trusted, detail });
  });
}

/** For a person whom the identity provider has vouched for. A refusal is audited too. */
export async function signInPerson(
  database: Database,
  person: Person,
  oidc: OidcSettings,
  visitor: Visitor,
): Promise<NewSession> {
  const detail = { by: 'oidc', issuer: person.issuer, subject: person.subject };
  try {
    return await database.transaction(async (tx) =>
      beginSession(tx, await admit(tx, person, oidc), visitor, {
        hours: oidc.sessionHours,
        detail,
      }),
    );
  } catch (error) {
    if (isTrustMonitorError(error, 'oidc.unlisted')) {
      const actor = visitor.actorNamed(nameOf(person, oidc));
      await insertAudit(database, {
        actor,
        action: 'session.refused',
        subject: actor.name,
        detail: { ...detail, why: whyRefused(person, oidc) },
      });
    }
    throw error;
  }
}

interface Terms {
  readonly trusted?: boolean | undefined;
  /** Default: by whether the device is trusted. */
  readonly hours?: number;
  /** For the audit log. */
  readonly detail: Readonly<Record<string, string>>;
}

/** The session has the permissions of `token`. */
export async function beginSession(
  tx: Queryable,
  token: Pick<StoredToken, 'id' | 'name'>,
  { actorNamed, device }: Visitor,
  { trusted = false, hours = trusted ? TRUSTED_HOURS : SESSION_HOURS, detail }: Terms,
): Promise<NewSession> {
  const id = newSecret();
  const [hash, { address }] = [hashToken(id), actorNamed(token.name)];
  await insertSession(tx, { hash, token: token.id, hours, isTrusted: trusted, device, address });
  const begun = await useSession(tx, hash);
  if (begun === null) throw new TrustMonitorError('auth.refused', 'your access has ended');
  if (begun.token.account !== null) await noteSignIn(tx, begun.token.account);
  const actor = { ...actorNamed(nameActor(begun.token)), token: token.id };
  const entry = { actor, action: 'session.begun', subject: token.id };
  await insertAudit(tx, { ...entry, detail: { ...detail, device } });
  return { id, endsAt: begun.expiresAt, token: begun.token };
}

/** Begins the session of a command line that knows the secret of `hash`. Throws `resource.exists` if it has begun already. */
export function approveLogin(
  database: Database,
  { hash, token }: { readonly hash: string; readonly token: Uuid7 },
  actor: Actor,
): Promise<void> {
  return database.transaction(async (tx) => {
    const terms = { hours: TRUSTED_HOURS, isTrusted: true, device: 'Command line' };
    if (!(await insertSession(tx, { hash, token, ...terms, address: actor.address })))
      throw new TrustMonitorError('resource.exists', 'this sign-in has been approved already');
    const detail = { by: 'command line' };
    await insertAudit(tx, { actor, action: 'session.begun', subject: token, detail });
  });
}

export function endSession(
  database: Database,
  { hash, token }: { readonly hash: string; readonly token: Uuid7 },
  actor: Actor,
): Promise<void> {
  return database.transaction(async (tx) => {
    const detail = await deleteSession(tx, hash);
    if (detail === null) return;
    await insertAudit(tx, { actor, action: 'session.ended', subject: token, detail });
  });
}

export async function makeCode(
  database: Database,
  token: StoredToken,
  actor: Actor,
): Promise<SignInCode> {
  const code = newSecret();
  const hash = hashToken(code);
  const expiresAt = await database.transaction(async (tx) => {
    const until = await insertSignInCode(tx, { hash, token: token.id, minutes: CODE_MINUTES });
    await insertAudit(tx, { actor, action: 'session.code_made', subject: token.id });
    return until;
  });
  return { code, expiresAt: expiresAt.toISOString() };
}

async function tokenOf(tx: Queryable, given: SessionInput): Promise<StoredToken> {
  if ('code' in given) {
    const token = await takeSignInCode(tx, hashToken(given.code));
    if (token !== null) return token;
    throw new TrustMonitorError('auth.refused', 'the link has been used, or is too old', {
      hint: 'Sign in with a token, or create a new link: trustmonitor console.',
    });
  }
  const token = await findToken(tx, given.token.trim());
  if (token !== null) return token;
  throw new TrustMonitorError('auth.refused', 'the token is not valid', {
    hint: 'A local stack has one in .trustmonitor/admin.token.',
  });
}
