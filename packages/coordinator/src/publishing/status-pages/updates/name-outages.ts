/** A declared incident stands for one incident group. Naming outages merges them, and removing one splits it off. */
import type { StatusPage, Uuid7 } from '@trustmonitor/protocol';
import { mergeIncidents, splitIncident } from '../../../notifying/routing/regroup.ts';
import { invalidInput } from '../../../platform/runtime/input-errors.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { selectDeclaredList } from '../tables/declared-table.ts';
import { selectMembers } from '../tables/groups-table.ts';
import { selectPublicMonitors } from '../tables/status-pages-table.ts';
import { selectedFor } from '../view/rows.ts';

interface Named {
  /** Of the declared incident, unless it is new. */
  readonly id?: Uuid7;
  readonly before: readonly Uuid7[];
  readonly after: readonly Uuid7[];
}

/** Throws `input.invalid` and `not_found`. */
export async function groupNamed(
  tx: Queryable,
  page: StatusPage,
  named: Named,
  request: Omit<Parameters<typeof mergeIncidents>[1], 'ids'>,
): Promise<void> {
  const { before, after } = named;
  if (after.length === 0) return;
  const removed = (await selectMembers(tx, after)).filter(
    ({ id }) => before.includes(id) && !after.includes(id),
  );
  const own = await request.reach.among(
    tx,
    removed.map(({ monitor }) => monitor),
  );
  for (const { id, monitor } of removed)
    if (own.has(monitor)) await splitIncident(tx, { ...request, id });
  if (after.every((id) => before.includes(id))) return;
  await requireShown(tx, page, named);
  await mergeIncidents(tx, { ...request, ids: after });
}

async function requireShown(tx: Queryable, page: StatusPage, named: Named): Promise<void> {
  const monitors = selectedFor(page, await selectPublicMonitors(tx, page)).flat();
  const shown = new Set(monitors.map(({ id }) => id));
  for (const [i, id] of named.after.entries()) {
    if (named.before.includes(id)) continue;
    const refuse = (what: string, hint: string) => invalidInput(`/incidents/${i}`, what, hint);
    const members = await selectMembers(tx, [id]);
    if (members.length === 0)
      throw refuse(`there is no measured incident ${id}`, '`trustmonitor incidents` lists them.');
    if (!members.some(({ monitor }) => shown.has(monitor))) {
      throw refuse(
        `the page ${page.id} does not show the monitor of incident ${id}`,
        'Leave it out, or add the monitor to the page.',
      );
    }
    const declared = await selectDeclaredList(tx, { page: page.id, incidents: [id] }, null, 2);
    const other = declared.find((one) => one.id !== named.id);
    if (other !== undefined)
      throw refuse(
        `${id} is part of "${other.title}" already`,
        `Remove it from ${other.id} first.`,
      );
  }
}
