/** Stores a new join token, with its audit entry. */
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import type { Database } from '../../platform/store/database.ts';
import { insertJoinToken } from '../../core/agents/enrolment-table.ts';
import { joinTokenHash } from './token.ts';

interface Invitation {
  readonly token: string;
  readonly region: string;
  /** Null if the agent chooses its name. */
  readonly agent: string | null;
  readonly ttlSeconds: number;
}

/** Returns when the token expires. */
export function storeInvitation(
  database: Database,
  { token, ttlSeconds, ...grant }: Invitation,
  actor: Actor,
): Promise<Date> {
  const hash = joinTokenHash(token);
  return database.transaction(async (tx) => {
    const at = await insertJoinToken(tx, { ...grant, hash, createdBy: actor.name, ttlSeconds });
    await insertAudit(tx, { actor, action: 'agent.invited', subject: grant.region, detail: grant });
    return at;
  });
}
