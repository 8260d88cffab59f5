/** Rotations in a monitors file. */
import { ROTATION_KIND, type FieldError, type Rotation } from '@trustmonitor/protocol';
import { ownerAfter, prunes, type Resource, type Run } from '../../platform/resources/index.ts';
import { lock } from '../../platform/store/advisory-locks.ts';
import type { Queryable } from '../../platform/store/database.ts';
import {
  selectRotations,
  selectRotationsOwned,
  updateRotationOwners,
  type StoredRotation,
} from './rotations-table.ts';
import {
  checkRotation,
  dropRotation,
  requireUnrouted,
  unknownIn,
  viewOf,
  writeRotation,
} from './rotations.ts';

export const ROTATIONS: Resource<Rotation, Rotation, StoredRotation> = {
  kind: ROTATION_KIND,
  prepare: checkRotation,
  idOf: ({ id }) => id,

  select: async (db, ids) =>
    new Map((await selectRotations(db, ids)).map((one) => [one.definition.id, one])),
  selectOwned: selectRotationsOwned,

  async validateAll(db, { items }, run) {
    const faults: FieldError[] = [];
    for (const [i, item] of items.entries()) {
      const unknown = await unknownIn(db, item, run);
      faults.push(...unknown.map((one) => ({ ...one, pointer: `/${i}${one.pointer}` })));
    }
    return faults;
  },
  requireUnused: (db, { pruned }, settles) => requireUnrouted(db, pruned, settles),

  before: ({ definition }) => viewOf(definition),
  after: ({ item }) => viewOf(item),
  guesses: ({ ical }) => (ical === undefined ? [] : ['ical']),

  locksRecipients: true,
  lock: (tx) => lock(tx, 'telling'),
  async write(tx, changed, run, { actor }) {
    for (const { item, stored } of changed) {
      const owner = ownerAfter(run, ROTATION_KIND, stored?.owner ?? null);
      await writeRotation(tx, item, stored, { owner, nowMs: run.nowMs }, actor);
    }
  },
  async remove(tx, pruned, _run, { actor }) {
    for (const stored of pruned) await dropRotation(tx, stored, actor);
  },
  updateOwners: updateRotationOwners,
};

/** The ids of the rotations that exist after the apply. */
export async function rotationsAfter(db: Queryable, run: Run): Promise<string[]> {
  const isPruned = run.body.rotations !== undefined && prunes(run, ROTATION_KIND);
  const kept = (await selectRotations(db)).filter(({ owner }) => !isPruned || owner !== run.owner);
  return [...(run.body.rotations ?? []), ...kept.map((one) => one.definition)].map(({ id }) => id);
}
