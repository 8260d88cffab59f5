/** Lifts a ban of the API, with its audit entry. */
import type { Uuid7 } from '@trustmonitor/protocol';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import type { Database } from '../../platform/store/database.ts';
import { found } from '../../platform/runtime/input-errors.ts';
import { liftBan } from './bans-table.ts';

/** Throws `not_found`. */
export function lift(database: Database, id: Uuid7, actor: Actor): Promise<void> {
  return database.transaction(async (tx) => {
    const { subject } = found(await liftBan(tx, id, actor.name), `ban ${id}`);
    await insertAudit(tx, { actor, action: 'ban.lifted', subject: id, detail: { subject } });
  });
}
