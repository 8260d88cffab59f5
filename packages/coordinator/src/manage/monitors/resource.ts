/** Monitors in a monitors file. */
import { MONITOR_KIND, type MonitorInput } from '@trustmonitor/protocol';
import { requireOwnEscalation } from '../../notifying/routing/escalations.ts';
import {
  faultyDependencies,
  requireDependencies,
  requireUnneeded,
  type DependencyChange,
} from '../../notifying/routing/dependencies.ts';
import type { Applying, Resource } from '../../platform/resources/index.ts';
import { lockMonitors, selectMonitors, type StoredMonitor } from '../../platform/store/monitors.ts';
import { requireKept, type PreparedMonitor } from './monitor-secrets.ts';
import {
  prepareMonitor,
  removeMonitors,
  requireChannels,
  viewAfter,
  viewOf,
  writeRevisions,
  type Writer,
} from './monitors.ts';
import { selectOwnedBeside, selectRevisionNumbers, updateOwners } from './ownership-table.ts';
import {
  requireCallees,
  requireColleagues,
  unknownInSection,
} from '../../recipients/on-call/own-alerts.ts';
import { rotationsAfter } from '../../recipients/on-call/resource.ts';
import { requireWritable, type Reach } from '../../platform/teams/index.ts';

export const MONITORS: Resource<MonitorInput, PreparedMonitor, StoredMonitor, Applying & Writer> = {
  kind: MONITOR_KIND,
  isNumerous: true,
  prepare: (input, { body, members }) => prepareMonitor(input, body.defaults ?? {}, members),
  idOf: ({ definition }) => definition.id,

  select: async (db, ids) =>
    new Map((await selectMonitors(db, ids)).map((stored) => [stored.definition.id, stored])),
  selectOwned: selectOwnedBeside,

  validate({ item, stored }, { channels, isAdmin }) {
    requireChannels(item, channels);
    requireKept(item, stored, { isAdmin });
  },
  async validateAll(db, listed, run) {
    const faults = await faultyDependencies(db, dependencyChange(listed, run.reach));
    const alerts = listed.items.map(({ definition }) => definition.alerts);
    const unknown = await unknownInSection(db, alerts, () => rotationsAfter(db, run));
    const positions = new Map(listed.ids.map((id, position) => [id, position]));
    return unknown.concat(
      faults.map(({ monitor, pointer, detail }) => ({
        pointer: `/${positions.get(monitor) ?? -1}${pointer}`,
        detail,
      })),
    );
  },
  validateAlone: (db, { item, stored }, { reach }) =>
    requireCallees(db, reach, item.definition.alerts, stored?.definition.alerts),
  requireUnused: (db, listed, _settles, reach) =>
    requireUnneeded(db, dependencyChange(listed, reach)),
  teams: {
    readClaim: (stored) => stored,
    async requireWithin(db, { item: { definition }, stored }, reach) {
      await requireWritable(db, reach, definition);
      await requireOwnEscalation(db, reach, definition);
      await requireColleagues(db, reach, definition.alerts, stored?.definition.alerts);
    },
  },

  before: viewOf,
  after: ({ item, stored }, { box }) => viewAfter(item, stored, box),
  guesses: ({ secrets }) => Object.keys(secrets),

  async lock(tx, listed, _by, reach) {
    const { ids, pruned } = listed;
    await requireDependencies(tx, dependencyChange(listed, reach));
    await lockMonitors(tx, [...ids, ...pruned]);
  },
  async write(tx, changed, { box, reach }, by) {
    const ids = changed.map(({ item }) => item.definition.id);
    await writeRevisions(tx, changed, {
      ...by,
      box,
      reach,
      locked: await selectRevisionNumbers(tx, ids),
    });
  },
  remove: (tx, pruned, { owner }, by) =>
    removeMonitors(tx, pruned, by, owner === null ? {} : { prunedBy: owner }),
  updateOwners,
  finish: ({ closings }) => closings.settle(),
};

function dependencyChange(
  listed: {
    readonly items: readonly PreparedMonitor[];
    readonly pruned: readonly string[];
  },
  reach: Reach,
): DependencyChange {
  return {
    written: listed.items.map(({ definition }) => definition),
    removed: listed.pruned,
    reach,
  };
}
