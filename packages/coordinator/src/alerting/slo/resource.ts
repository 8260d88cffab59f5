/** SLOs of several monitors in a monitors file. */
import {
  SLO_KIND,
  completeSlo,
  requireSloRegions,
  type Slo,
  type SloInput,
} from '@trustmonitor/protocol';
import { ownerAfter, type Resource } from '../../platform/resources/index.ts';
import { lockSlos, selectSlos, updateSloOwners, type StoredSlo } from './slos-table.ts';
import { removeSlo, requireSloChannels, writeSlo, claimSlo } from './write.ts';
import {
  requireCallees,
  requireColleagues,
  unknownInSection,
} from '../../recipients/on-call/own-alerts.ts';
import { rotationsAfter } from '../../recipients/on-call/resource.ts';
import { requireOwnChannels } from '../../platform/teams/index.ts';

export const SLOS: Resource<SloInput, Slo, StoredSlo> = {
  kind: SLO_KIND,
  prepare: (input) => completeSlo(input),
  idOf: ({ id }) => id,

  select: async (db) => new Map((await selectSlos(db)).map((slo) => [slo.definition.id, slo])),
  async selectOwned(db, owner, beside) {
    const listed = new Set(beside);
    const owned = (await selectSlos(db)).filter((slo) => slo.owner === owner);
    return owned.map(({ definition }) => definition.id).filter((id) => !listed.has(id));
  },

  validate({ item }, { channels, members }) {
    requireSloChannels(item, channels);
    requireSloRegions(item.level, members);
  },
  validateAll: (db, { items }, run) =>
    unknownInSection(
      db,
      items.map(({ alerts }) => alerts),
      () => rotationsAfter(db, run),
    ),
  validateAlone: (db, { item, stored }, { reach }) =>
    requireCallees(db, reach, item.alerts, stored?.definition.alerts),
  teams: {
    readClaim: ({ claim }) => claim,
    async requireWithin(db, { item, stored }, reach) {
      await claimSlo(db, reach, item);
      requireOwnChannels(reach, item.alerts, stored?.definition.alerts);
      await requireColleagues(db, reach, item.alerts, stored?.definition.alerts);
    },
  },
  references: { noun: 'SLO', verb: 'counts', selectAll: selectSlos, claim: claimSlo },
  before: ({ definition }) => ({ definition }),
  after: ({ item }) => ({ definition: item }),

  lock: (tx) => lockSlos(tx),
  async write(tx, changed, run, { actor }) {
    for (const { item, stored } of changed) {
      const owner = ownerAfter(run, SLO_KIND, stored?.owner ?? null);
      const claim = await claimSlo(tx, run.reach, item);
      await writeSlo(tx, { definition: item, owner, claim }, stored, actor);
    }
  },
  async remove(tx, pruned, _run, { actor }) {
    for (const stored of pruned) await removeSlo(tx, stored, actor);
  },
  updateOwners: updateSloOwners,
};
