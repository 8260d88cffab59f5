/** Which monitors a status page shows, and which of them a composite's row stands for. Pure. */
import {
  countThreshold,
  isInGroup,
  isMemberOf,
  orderInGroup,
  type StatusPage,
} from '@trustmonitor/protocol';
import { wordsOf } from '../languages/index.ts';
import type { StandIns } from '../tables/stand-ins-table.ts';
import type { PublicMonitor } from '../tables/status-pages-table.ts';
import { fill } from './words.ts';

export interface Named extends Pick<StandIns, 'publicId'> {
  readonly id: string;
  readonly name: string;
}

export const isActive = ({ isRetired }: PublicMonitor): boolean => isRetired !== true;

/** A paused one still hides its members. */
const listComposites = (groups: StatusPage['groups'], monitors: readonly PublicMonitor[]) =>
  monitors.filter(
    (one) => one.rule && one.isDeleted !== true && groups.some((group) => isInGroup(one, group)),
  );

/** The monitors of a page, each in the first group that selects it. A composite replaces its members, unless a group names them. */
export function selectedFor(
  { groups, names }: Pick<StatusPage, 'groups' | 'names'>,
  monitors: readonly PublicMonitor[],
): PublicMonitor[][] {
  const taken = new Set<string>();
  const composites = listComposites(groups, monitors);
  return groups.map((group) => {
    const hasRow = (one: PublicMonitor): boolean =>
      !composites.some((composite) => isMemberOf(composite, one)) ||
      group.select?.monitors?.some((name) => name === one.id || name === one.name) === true;
    const some = monitors.filter(
      (one) => !taken.has(one.id) && isInGroup(one, group) && hasRow(one),
    );
    for (const { id } of some) taken.add(id);
    return orderInGroup(some, group, names);
  });
}

export interface Component extends Named {
  readonly monitor: PublicMonitor | null;
}

/** The rows of each group. A shown monitor takes the place of a component with its id. */
export function componentsOf(page: StatusPage, monitors: readonly PublicMonitor[]): Component[][] {
  const selected = selectedFor(page, monitors).map((some) => some.filter(isActive));
  const taken = new Set(selected.flat().map(({ id }) => id));
  return page.groups.map(({ components = [] }, i) => [
    ...(selected[i] ?? []).map((monitor) => ({ ...publicName(page, monitor), monitor })),
    ...components.filter(({ id }) => !taken.has(id)).map((one) => ({ ...one, monitor: null })),
  ]);
}

export function publicName(page: StatusPage, monitor: Named & StandIns): Named {
  const { id, name, number } = monitor;
  const { names = {} } = page;
  const own = number === undefined ? name : fill(wordsOf(page).page.unnamed, { number });
  return { ...pickNamed(monitor), name: (Object.hasOwn(names, id) ? names[id] : undefined) ?? own };
}

export const pickNamed = ({ id, name, publicId }: Named): Named => ({
  id,
  name,
  ...(publicId !== undefined && { publicId }),
});

/** The only id of a component that may leave the server. */
export const publicIdOf = ({ id, publicId }: Pick<Named, 'id' | 'publicId'>): string =>
  publicId ?? id;

export const findDetails = ({ details = {} }: StatusPage, id: string) =>
  (Object.hasOwn(details, id) ? details[id] : undefined) ?? {};

/** By member: when a composite took its row. Its incidents until then were published, and stay so. */
export function findReplaced(
  page: StatusPage,
  monitors: readonly PublicMonitor[],
): Map<string, Date> {
  const composites = listComposites(page.groups, monitors).toSorted(
    (a, b) => a.createdAt.getTime() - b.createdAt.getTime(),
  );
  const replaced = new Map<string, Date>();
  if (composites.length === 0) return replaced;
  const shown = new Set(
    selectedFor(page, monitors)
      .flat()
      .map(({ id }) => id),
  );
  for (const one of monitors) {
    if (shown.has(one.id) || !page.groups.some((group) => isInGroup(one, group))) continue;
    const first = composites.find((composite) => isMemberOf(composite, one));
    if (first && first.isOlderThanPage !== true) replaced.set(one.id, first.createdAt);
  }
  return replaced;
}

/** Whether a composite that is not down reaches its threshold with the members that are partly down. */
export function isPartlyDown(
  composite: PublicMonitor,
  monitors: readonly PublicMonitor[],
): boolean {
  const { rule } = composite;
  if (!rule || composite.verdict === 'down') return false;
  const members = monitors.filter((one) => one.isDeleted !== true && isMemberOf(composite, one));
  const size = Array.isArray(rule.members) ? rule.members.length : members.length;
  const count = (verdict: PublicMonitor['verdict']): number =>
    members.filter((one) => one.verdict === verdict && isActive(one) && one.isOwnFault !== true)
      .length;
  return count('partial') > 0 && count('partial') + count('down') >= countThreshold(rule, size);
}
