/** What the deletion of monitors takes away. `references/review.ts` finds what others lose. */
import { RESTORABLE_DAYS, plural, type ActReview } from '@trustmonitor/protocol';
import { selectAlertsBy } from '../../notifying/alerts/lives-table.ts';
import { warnOfNextApply } from '../../platform/runtime/describe-act.ts';
import { listSome } from '../../platform/runtime/text.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectMonitors } from '../../platform/store/monitors.ts';

export async function describeDeletion(db: Queryable, ids: readonly string[]): Promise<string[]> {
  const { length: open } = await selectAlertsBy(db, 'monitor', ids);
  return [
    'Checks stop. History and incidents are kept.',
    `You can restore ${ids.length === 1 ? 'it' : 'them'} for ${RESTORABLE_DAYS} days. After that, stored secrets are erased.`,
    ...(open === 0 ? [] : [`This closes ${plural(open, 'open incident')}.`]),
  ];
}

export async function reviewBulkDeletion(
  db: Queryable,
  ids: readonly string[],
): Promise<ActReview> {
  const all = await selectMonitors(db, ids);
  const names = listSome(all.map(({ definition }) => definition.name));
  const count = plural(ids.length, 'monitor');
  return {
    question: `Delete ${count} (${names})?`,
    action: `Delete ${count}`,
    consequences: [...(await describeDeletion(db, ids)), warnOfNextApply(all)].filter(
      (one) => one !== false,
    ),
  };
}
