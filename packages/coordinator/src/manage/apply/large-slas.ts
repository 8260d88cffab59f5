/** Says which SLAs a monitors file takes past the size of a report. */
import {
  MAX_GROUP_REPORTS,
  MONITOR_KIND,
  NAMED_SLA_KIND,
  confine,
  isSelected,
  type NamedSla,
} from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { selectSelectable } from '../../platform/store/selectable-table.ts';
import { selectNamedSlas } from '../../publishing/reports/sla-table.ts';
import type { Planned } from './foresee.ts';

export async function foreseeLargeSlas(db: Queryable, plan: Planned): Promise<string[]> {
  const { reach, may } = plan.run;
  if (!may(NAMED_SLA_KIND.scopes.read)) return [];
  const settledSlas = plan.listIds(NAMED_SLA_KIND);
  const slas = [
    ...(plan.listItems(NAMED_SLA_KIND) as NamedSla[]).map((definition) => ({
      definition,
      claim: null,
    })),
    ...(await selectNamedSlas(db)).filter(
      ({ definition, claim }) =>
        !settledSlas.includes(definition.id) &&
        reach.has(claim) &&
        plan.monitors.some((one) =>
          isSelected(one, confine(definition.selector, claim, definition.client)),
        ),
    ),
  ];
  if (slas.length === 0) return [];
  const settled = new Set(plan.listIds(MONITOR_KIND));
  const others = (await selectSelectable(db)).filter(
    (one) => !settled.has(one.id) && reach.has(one),
  );
  const all = [...plan.monitors, ...others];
  return slas.flatMap(({ definition: { id, selector, client }, claim }) => {
    const count = all.filter((one) => isSelected(one, confine(selector, claim, client))).length;
    if (count <= MAX_GROUP_REPORTS) return [];
    return `The report of the SLA ${id} will fail: it selects ${count} monitors, and has room for ${MAX_GROUP_REPORTS}. Divide them among several SLAs.`;
  });
}
