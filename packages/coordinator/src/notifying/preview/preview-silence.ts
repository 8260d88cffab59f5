/** Finds the monitors that depend on those of a silence or a maintenance window, directly or through others. */
import { isDependent } from '@trustmonitor/alerting';
import { isMemberOf, isSelected, type Selector, type SilencePreview } from '@trustmonitor/protocol';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectDependents } from '../../platform/store/monitors.ts';
import type { Reach } from '../../platform/teams/index.ts';

export async function previewSilence(
  db: Queryable,
  match: Selector,
  reach: Reach,
): Promise<SilencePreview> {
  const all = await selectDependents(db);
  const muted = new Set(all.filter((one) => reach.has(one) && isSelected(one, match)));
  const others = all.filter((one) => !muted.has(one) && one.dependsOn?.length);
  const held = new Set<(typeof all)[number]>();
  for (let added = [...muted]; added.length > 0;) {
    const causes = added;
    const found = await mapInSlices(
      others.filter((one) => !held.has(one)),
      (monitor) => {
        const dependent = { monitor, dependsOn: monitor.dependsOn ?? [] };
        const isHeld = causes.some(
          (one) => isDependent(dependent, { monitor: one }) && !isMemberOf(monitor, one),
        );
        return isHeld ? [monitor] : [];
      },
    );
    added = found.flat();
    for (const one of added) held.add(one);
  }
  const own = [...held].filter((one) => reach.has(one));
  return {
    dependents: own
      .map(({ id, name }) => ({ id, name }))
      .toSorted((a, b) => a.name.localeCompare(b.name)),
    ofOtherTeams: own.length < held.size,
  };
}
