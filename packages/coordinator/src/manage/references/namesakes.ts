/**
 * A monitor that is added under a deleted one's id. With the same target, it is that monitor again. With another, it is a
 * namesake: it continues the id's signed history, but gets neither its SLA nor its subscribers.
 */
import {
  checkKindOf,
  decodeCheck,
  takesPings,
  targetOf,
  type CheckDefinition,
  type Monitor,
} from '@trustmonitor/protocol';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { invalidInput } from '../../platform/runtime/input-errors.ts';
import { deleteSla, selectSla } from '../../publishing/reports/sla-table.ts';
import type { Loss } from './loss.ts';
import { deleteChoices, selectDeleted, type DeletedMonitor } from './references-table.ts';

/** Equal for checks of the same thing. A heartbeat has no target but its id. */
export function identifyTarget(check: CheckDefinition): string {
  if (takesPings(check)) return 'heartbeat';
  const members = decodeCheck(check).rule?.members;
  if (members) return JSON.stringify(Array.isArray(members) ? members.toSorted() : members);
  const target = checkKindOf(check).urlsOf?.(check)[0] ?? targetOf(check);
  return URL.parse(target)?.href ?? target;
}

/** Those of `deleted` whose id is written with another target. Throws `input.invalid` if that would delete results. */
export function findNamesakes(
  deleted: readonly DeletedMonitor[],
  written: readonly Monitor[],
): DeletedMonitor[] {
  const checks = new Map(written.map(({ id, check }) => [id, check]));
  const found = deleted.filter(
    ({ id, check }) => identifyTarget(checks.get(id) ?? check) !== identifyTarget(check),
  );
  const keeping = found.find(({ keepsResults }) => keepsResults);
  if (keeping === undefined) return found;
  throw invalidInput(
    '/id',
    `the id ${keeping.id} belongs to a deleted monitor with another target, whose SLA keeps the results for audits`,
    'Choose another id, or add the monitor with its old target and then edit it.',
  );
}

export const describeNamesake = (deleted: DeletedMonitor): Loss => ({
  kind: 'namesake',
  topic: 'id',
  monitors: [deleted],
  say: (id) =>
    `The id ${id} belonged to a deleted monitor with another target. The new one shows its history, ` +
    `without its subscribers${deleted.hasSla ? ', and its SLA is deleted, so no report that is still due is sent' : ''}`,
  remedy: `To start without that history, choose another id.${deleted.hasSla ? ' The change history keeps the terms of a deleted SLA.' : ''}`,
});

/** Call before the new monitors are written. They must be locked. */
export async function detachNamesakes(
  tx: Queryable,
  added: readonly Monitor[],
  actor: Actor,
): Promise<void> {
  const deleted = await selectDeleted(
    tx,
    added.map(({ id }) => id),
  );
  for (const { id } of findNamesakes(deleted, added)) {
    await deleteChoices(tx, id);
    const sla = await selectSla(tx, id);
    if (sla === null) continue;
    await deleteSla(tx, id);
    await insertAudit(tx, {
      actor,
      action: 'sla.deleted',
      subject: id,
      detail: { before: sla.definition },
    });
  }
}
