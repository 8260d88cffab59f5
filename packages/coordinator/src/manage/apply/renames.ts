/** Recognises a monitor that a file has renamed, which without an `id` makes it another monitor. */
import { takesPings, type Monitor } from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';
import type { PlanRun } from '../../platform/resources/index.ts';
import { partsOf } from '../../platform/runtime/parts.ts';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectMonitors, withTeams } from '../../platform/store/monitors.ts';
import type { TeamMonitor } from '../../platform/store/selectable-table.ts';
import { selectOwnedBeside } from '../monitors/ownership-table.ts';
import type { Loss } from '../references/loss.ts';
import { identifyTarget } from '../references/namesakes.ts';
import type { Side } from '../references/review.ts';

/** From this share of common letter pairs, as "Backup" has with "Nightly backup". */
const SIMILAR = 0.5;
/** Among more monitors of one target, a pair would be a guess. */
const MAX_ALIKE = 200;

/** `listed`: the file's monitors, in its order. */
export async function findRenames(
  db: Queryable,
  { body, owner, reach }: PlanRun,
  listed: readonly Monitor[],
  before: Side,
): Promise<Loss[]> {
  const isPruned = body.prune === true;
  const known = new Set(before.referred.map(({ id }) => id));
  const added = listed.filter(
    ({ id }, i) => !known.has(id) && (isPruned || body.monitors[i]?.id === undefined),
  );
  if (added.length === 0) return [];
  const omitted: (Monitor & TeamMonitor & { readonly createdAt: Date })[] = [];
  for (const part of partsOf(
    await selectOwnedBeside(
      db,
      owner,
      listed.map(({ id }) => id),
    ),
  )) {
    const stored = (await selectMonitors(db, part)).filter((one) => reach.has(one));
    omitted.push(...stored.map((one) => ({ ...withTeams(one), createdAt: one.createdAt })));
  }
  // To go back to an older monitor undoes a rename.
  const pairs = (await pairRenames(omitted, added, isPruned)).filter(
    ({ old, next }) =>
      !before.deleted.some(({ id, createdAt }) => id === next.id && createdAt < old.createdAt),
  );
  return pairs.map(({ old, next }) => ({
    kind: 'rename',
    topic: next.id,
    monitors: [old],
    say: (id) =>
      `"${next.name}" looks like "${old.name}" renamed, but becomes a new monitor without its history. ` +
      `To rename it, write "id: ${id}" in it`,
    remedy: `To undo it after an apply, write that id and apply with --prune: ${old.id} has its history, SLA, subscribers and addresses again.`,
  }));
}

/** Pairs with the same target and one more sign, the likeliest first. A heartbeat's name stands in for its target. */
export async function pairRenames<Old extends Monitor>(
  omitted: readonly Old[],
  added: readonly Monitor[],
  isPruned: boolean,
): Promise<{ old: Old; next: Monitor }[]> {
  const byTarget = Map.groupBy(omitted, ({ check }) => identifyTarget(check));
  const candidates = await mapInSlices(omitted.length === 0 ? [] : added, (next) => {
    const alike = byTarget.get(identifyTarget(next.check)) ?? [];
    return (alike.length > MAX_ALIKE ? [] : alike).flatMap((old) => {
      const likeness = compareNames(old.name, next.name);
      const isSimilar = likeness >= SIMILAR;
      const signs = [isPruned, isDeepStrictEqual(old.check, next.check), isSimilar].filter(
        Boolean,
      ).length;
      const isLikely = takesPings(next.check) ? isSimilar && signs > 1 : signs > 0;
      return isLikely ? { old, next, score: signs + likeness } : [];
    });
  });
  const paired = new Set<Monitor>();
  return candidates
    .flat()
    .toSorted((a, b) => b.score - a.score)
    .filter(({ old, next }) => !paired.has(old) && !paired.has(next) && paired.add(old).add(next));
}

const listLetterPairs = (name: string): Set<string> =>
  new Set(Array.from({ length: name.length }, (_, i) => name.slice(i, i + 2).toLowerCase()));

/** The Sørensen-Dice coefficient, from 0 to 1. */
function compareNames(one: string, other: string): number {
  const [a, b] = [listLetterPairs(one), listLetterPairs(other)];
  return (2 * [...a].filter((pair) => b.has(pair)).length) / (a.size + b.size);
}
