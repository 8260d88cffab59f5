/** Creates and revokes API tokens. */
import type { TokenInput, Uuid7 } from '@trustmonitor/protocol';
import {
  aboutField,
  TrustMonitorError,
  covers,
  parseTimestamp,
  type Scope,
} from '@trustmonitor/protocol';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import type { Queryable, Database } from '../../platform/store/database.ts';
import {
  countPermanentAdmins,
  insertToken,
  revokeToken,
  selectToken,
  selectTokensMadeBy,
  type ListedToken,
  type StoredToken,
} from '../../platform/accounts/tokens-table.ts';
import { digestOfState } from '../../platform/runtime/state-digest.ts';
import { hashToken, newToken } from '../../platform/runtime/token.ts';
import { found, invalidInput } from '../../platform/runtime/input-errors.ts';
import type { Clock } from '../../platform/runtime/clock.ts';
import { lockTeam } from '../../platform/teams/index.ts';

/** The token itself is returned only here. */
export async function createToken(
  { database, clock }: { readonly database: Database; readonly clock: Clock },
  { name, scopes, team, expiresAt = null }: TokenInput,
  caller: StoredToken,
  actor: Actor,
): Promise<{ stored: ListedToken; made: string }> {
  requireHeld(scopes, caller.scopes);
  if (team !== undefined && scopes.includes('admin')) {
    const hint = 'Name what it needs, such as read and monitors:write.';
    throw invalidInput('/scopes', 'the token of a team cannot be an admin', hint);
  }
  const made = newToken();
  const expiresAtMs = expiresAt === null ? null : parseTimestamp(expiresAt);
  // Written so that an impossible date (NaN) is refused too.
  if (expiresAtMs !== null && !(expiresAtMs > clock())) {
    throw invalidInput('/expiresAt', aboutField('/expiresAt', 'is not a time in the future'));
  }
  return database.transaction(async (tx) => {
    if (team !== undefined && (await lockTeam(tx, team)) === null) {
      throw invalidInput('/team', `there is no team ${team}`, '`trustmonitor teams` lists them.');
    }
    const expires = expiresAtMs === null ? null : new Date(expiresAtMs);
    const row = { name, hash: hashToken(made), scopes, createdBy: actor.name, expiresAt: expires };
    const id = await insertToken(tx, { ...row, team, parent: caller.id });
    const stored = id && (await selectToken(tx, id));
    if (!stored) throw new TrustMonitorError('internal', 'a new token was not stored');
    const after = digestOfState({ name, scopes, expiresAt });
    const detail = { name, scopes, ...(team !== undefined && { team }) };
    await insertAudit(tx, { actor, action: 'token.created', subject: stored.id, detail, after });
    return { stored, made };
  });
}

export function revoke(
  database: Database,
  id: Uuid7,
  held: readonly string[],
  actor: Actor,
): Promise<void> {
  return database.transaction(async (tx) => {
    const stored = await requireToken(tx, id);
    requireHeld(stored.scopes.filter(isScope), held);
    await revokeStored(tx, stored, actor);
  });
}

/** Revokes the tokens that a person created, except those within the scopes that the person keeps. */
export async function revokeMadeBy(
  tx: Queryable,
  account: Uuid7,
  kept: readonly string[],
  actor: Actor,
): Promise<void> {
  for (const stored of await listTokensBeyond(tx, account, kept))
    await revokeStored(tx, stored, actor);
}

/** The tokens that a person created, and that can do more than the scopes `kept`. */
export async function listTokensBeyond(db: Queryable, account: Uuid7, kept: readonly string[]) {
  return (await selectTokensMadeBy(db, account)).filter(
    ({ scopes }) => !scopes.every((scope) => covers(kept, scope as Scope)),
  );
}

async function revokeStored(tx: Queryable, stored: ListedToken, actor: Actor): Promise<void> {
  const { id, name, scopes, team } = stored;
  await requireAnotherAdmin(tx, stored);
  if (!(await revokeToken(tx, id))) return;
  const detail = { name, scopes, ...(team !== null && { team }) };
  await insertAudit(tx, { actor, action: 'token.revoked', subject: id, detail });
}

export async function requireToken(db: Queryable, id: Uuid7): Promise<ListedToken> {
  return found(await selectToken(db, id), `token ${id}`);
}

/** A token cannot grant or revoke scopes that it lacks. */
function requireHeld(scopes: readonly string[], held: readonly string[]): void {
  const lacking = scopes.find((scope) => !covers(held, scope as Scope));
  if (lacking === undefined) return;
  throw new TrustMonitorError('auth.forbidden', `your own token lacks "${lacking}"`, {
    where: '/scopes',
    hint: 'A token can grant only scopes that it has.',
  });
}

function isScope(scope: string): boolean {
  return scope === 'admin' || scope === 'read' || scope.includes(':');
}

/** Without an admin token, no new token could be created. */
async function requireAnotherAdmin(tx: Queryable, token: ListedToken): Promise<void> {
  const isPermanent = token.scopes.includes('admin') && token.expiresAt === null;
  if (!isPermanent || token.revokedAt !== null) return;
  if ((await countPermanentAdmins(tx)) > 1) return;
  throw new TrustMonitorError('token.last_admin', `${token.name} is the last admin token`, {
    hint: 'First create another with the scope "admin" and no expiry.',
  });
}
