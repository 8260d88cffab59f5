/** Creates and lists join tokens. */
import type { TrustedKeyRing } from '@trustmonitor/evidence';
import {
  MAX_JOIN_TOKEN_SECONDS,
  REUSABLE_TOKEN,
  TrustMonitorError,
  isEphemeral,
  type JoinTokenClaims,
  type JoinTokenInput,
  type JoinTokenResource,
  type JoinTokenSummary,
} from '@trustmonitor/protocol';
import type { AgentRoster } from '../../core/agents/roster.ts';
import { findUnvouched } from '../../core/agents/unvouched.ts';
import type { KeyRings } from '../../core/keys/keyrings.ts';
import { newSecret } from '../../platform/runtime/token.ts';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import type { Database } from '../../platform/store/database.ts';
import {
  insertJoinToken,
  selectJoinToken,
  selectJoinTokens,
  type StoredJoinToken,
} from './join-tokens-table.ts';
import { listSlots, requireRoom } from './slots.ts';
import { joinTokenHash, newJoinToken } from './token.ts';

interface Deps {
  readonly database: Database;
  readonly keyRings: Pick<KeyRings, 'ring'>;
  readonly roster: Pick<AgentRoster, 'isAlive'>;
}

/** Throws `input.invalid`. */
export async function createJoinToken(
  input: JoinTokenInput,
  claims: JoinTokenClaims,
  actor: Actor,
  { database, keyRings: { ring } }: Deps,
): Promise<Omit<JoinTokenResource, 'command' | 'install' | 'container'>> {
  const { region, agent = null } = input;
  const { limit, ttlSeconds } = readTerms(input);
  if (limit !== null) requireRoom(ring, region, limit);
  const secret = newSecret();
  const asSent = newJoinToken(limit === null ? claims : { ...claims, limit }, secret);
  const hash = joinTokenHash(asSent);
  const detail = { id: hash.slice(0, 8), region, agent, ...(limit !== null && { limit }) };
  const until = await database.transaction(async (tx) => {
    await insertAudit(tx, { actor, action: 'agent.invited', subject: region, detail });
    return insertJoinToken(tx, { region, agent, hash, createdBy: actor.name, ttlSeconds, limit });
  });
  const created = { ...detail, expiresAt: until.toISOString() };
  if (limit === null) return { ...created, token: asSent };
  const token = newJoinToken({ ...claims, limit, seed: newSecret() }, secret);
  return { ...created, token, ...warnOfUnvouched(ring, region, detail.id) };
}

function readTerms({ reusable, agent, limit, ttlSeconds }: JoinTokenInput): {
  limit: number | null;
  ttlSeconds: number;
} {
  const invalid = (where: string, message: string, hint: string) =>
    new TrustMonitorError('input.invalid', message, { where, hint });
  if (reusable === true) {
    if (agent !== undefined) {
      throw invalid('/agent', 'a reusable token cannot name an agent', 'Leave the name out.');
    }
    const { defaultLimit, defaultDays } = REUSABLE_TOKEN;
    return { limit: limit ?? defaultLimit, ttlSeconds: ttlSeconds ?? defaultDays * 86_400 };
  }
  const hint = 'For ephemeral agents, add --reusable, or "reusable": true in the API.';
  if (limit !== undefined) throw invalid('/limit', 'only a reusable token has a limit', hint);
  if ((ttlSeconds ?? 0) > MAX_JOIN_TOKEN_SECONDS) {
    throw invalid('/ttlSeconds', 'a token that works once lasts an hour at most', hint);
  }
  return { limit: null, ttlSeconds: ttlSeconds ?? MAX_JOIN_TOKEN_SECONDS };
}

export async function listJoinTokens(deps: Deps): Promise<JoinTokenSummary[]> {
  return (await selectJoinTokens(deps.database)).map((token) => showJoinToken(token, deps));
}

export async function findJoinToken(id: string, deps: Deps): Promise<JoinTokenSummary | null> {
  const token = await selectJoinToken(deps.database, id);
  return token && showJoinToken(token, deps);
}

function showJoinToken(
  token: StoredJoinToken,
  { keyRings: { ring }, roster }: Deps,
): JoinTokenSummary {
  const { id, region, agent, limit, usedBy, isExpired, createdBy, createdAt, expiresAt } = token;
  return {
    id,
    region,
    agent,
    reusable: limit !== null,
    ...(usedBy === null ? { state: isExpired ? 'expired' : 'active' } : { state: 'used', usedBy }),
    limit: limit ?? 1,
    alive: listSlots(ring, id).filter((slot) => roster.isAlive(slot)).length,
    createdBy,
    createdAt: createdAt.toISOString(),
    expiresAt: expiresAt.toISOString(),
    ...(limit !== null && warnOfUnvouched(ring, region, id)),
  };
}

/** Another token's slots do not help, because their agents may be gone. */
function warnOfUnvouched(
  ring: TrustedKeyRing,
  region: string,
  tokenId: string,
): { warning?: string } {
  if (ring.document.delegation?.voters === 'any') return {};
  const { agents } = findUnvouched(ring);
  const permanent = ring.voters().filter((voter) => voter.region === region && !isEphemeral(voter));
  const able = [...permanent.map(({ agent }) => agent), ...listSlots(ring, tokenId)];
  if (able.some((agent) => !agents.has(agent))) return {};
  return {
    warning: `The root vouches for no permanent agent in ${region}, so evidence that rests on this region may not verify. Run "trustmonitor keys vouch" once, after the token's first agent has joined.`,
  };
}
