/** Restores deleted monitors. One that cannot return does not hold back the others. */
import type { RestoreResult } from '@trustmonitor/protocol';
import { changeSigned } from '../../../alerting/incidents/signed-change.ts';
import { partsOf } from '../../../platform/runtime/parts.ts';
import { lock, shareLock } from '../../../platform/store/advisory-locks.ts';
import { lockMonitors } from '../../../platform/store/monitors.ts';
import { selectSelectable } from '../../../platform/store/selectable-table.ts';
import type { Caller } from '../bulk.ts';
import type { MonitorChangeDeps } from '../change.ts';
import { writeRevisions } from '../monitors.ts';
import { restoreOwners } from './deleted-table.ts';
import { collectNeeded, planRestore, type Restoring, type Return } from './plan-restore.ts';

type Outcome = RestoreResult['monitors'][number];

export async function restoreMonitors(
  deps: MonitorChangeDeps,
  ids: readonly string[],
  run: Restoring,
  { actor, confirm }: Pick<Caller, 'actor' | 'confirm'>,
): Promise<RestoreResult> {
  const monitors = await changeSigned(deps, actor, async (tx, by) => {
    // These keep recipients, clients and teams as they are, and let nobody delete a monitor meanwhile.
    await shareLock(tx, 'telling');
    await lock(tx, 'dependencies');
    const locked = await lockMonitors(tx, [...(await collectNeeded(tx, ids, run)).keys()]);
    const plan = await planRestore(tx, ids, run);
    const returning = [...plan.values()].filter(({ obstacle }) => obstacle === null);
    for (const part of partsOf(returning)) {
      const changed = part.map((item) => ({ item, stored: null, isRestored: true }));
      await writeRevisions(tx, changed, { ...by, ...run, locked });
      await restoreOwners(
        tx,
        part.map(({ definition }) => definition.id),
      );
    }
    const others = [...new Set(ids)].filter((id) => !plan.has(id));
    const existing = (await selectSelectable(tx, others)).filter((one) => run.reach.has(one));
    const names = new Map(existing.map(({ id, name }) => [id, name]));
    await confirm(tx);
    return [
      ...plan.values().map(describeReturn),
      ...others.map((id) => describeOther(id, names.get(id))),
    ];
  });
  const restored = monitors.flatMap(({ id, change }) => (change === 'restore' ? id : []));
  deps.loop.monitorsChanged(restored);
  return {
    restored: restored.length,
    monitors: monitors.toSorted((a, b) => (a.id < b.id ? -1 : 1)),
  };
}

const describeReturn = ({ definition: { id, name }, notes, obstacle }: Return): Outcome =>
  obstacle === null
    ? { id, name, change: 'restore', notes }
    : { id, name, change: 'refused', notes: [obstacle] };

/** Another team's monitor is answered like one that never existed. */
const describeOther = (id: string, name: string | undefined): Outcome =>
  name === undefined
    ? {
        id,
        name: id,
        change: 'refused',
        notes: ['There is no deleted monitor with this id that you may change.'],
      }
    : { id, name, change: 'unchanged', notes: [] };
