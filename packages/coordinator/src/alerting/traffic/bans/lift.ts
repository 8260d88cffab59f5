/** Asks a ban's agent to lift it. */
import type { TrafficBanResource, Uuid7 } from '@trustmonitor/protocol';
import { insertAudit, type Actor } from '../../../platform/store/audit.ts';
import type { Queryable, Database } from '../../../platform/store/database.ts';
import { requestLift, selectTrafficBan } from './bans-table.ts';
import { found } from '../../../platform/runtime/input-errors.ts';

export function liftBan(database: Database, id: Uuid7, actor: Actor): Promise<void> {
  return database.transaction(async (tx) => {
    await requireBan(tx, id);
    if (!(await requestLift(tx, id, actor.name))) return;
    await insertAudit(tx, { actor, action: 'traffic_ban.lift_requested', subject: id });
  });
}

export async function requireBan(db: Queryable, id: Uuid7): Promise<TrafficBanResource> {
  return found(await selectTrafficBan(db, id), `ban ${id}`);
}
