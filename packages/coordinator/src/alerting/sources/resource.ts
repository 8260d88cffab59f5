/** Sources in a monitors file. */
import { SOURCE_KIND, completeSource, parseSource, type Source } from '@trustmonitor/protocol';
import { ownerAfter, type Applying, type Resource } from '../../platform/resources/index.ts';
import { lock } from '../../platform/store/advisory-locks.ts';
import { dropSource, writeSource } from './change.ts';
import {
  lockSource,
  selectSources,
  updateSourceOwners,
  type StoredSource,
} from './sources-table.ts';

export const SOURCES: Resource<
  Source,
  Source,
  StoredSource,
  Applying & { readonly apiUrl: string }
> = {
  kind: SOURCE_KIND,
  prepare: parseSource,
  idOf: ({ id }) => id,

  select: async (db, ids) =>
    new Map((await selectSources(db, ids)).map((one) => [one.definition.id, one])),
  selectOwned: async (db, owner, beside) =>
    (await selectSources(db))
      .filter((one) => one.owner === owner && !beside.includes(one.definition.id))
      .map(({ definition }) => definition.id),

  before: ({ definition }) => ({ definition }),
  after: ({ item, stored }) => ({ definition: completeSource(item, stored?.definition ?? null) }),

  async lock(tx, { ids, pruned }) {
    await lock(tx, 'sources');
    for (const id of [...ids, ...pruned].toSorted()) await lockSource(tx, { id });
  },
  async write(tx, changed, run, { actor }) {
    for (const { item, stored } of changed) {
      const owner = ownerAfter(run, SOURCE_KIND, stored?.owner ?? null);
      await writeSource(tx, item, stored, owner, actor);
    }
  },
  async remove(tx, pruned, { nowMs: atMs }, { actor, apiUrl }) {
    for (const stored of pruned) await dropSource(tx, stored, { actor, apiUrl, atMs });
  },
  updateOwners: updateSourceOwners,
};
