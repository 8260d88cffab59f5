/** The draft of a status page: its groups and their monitors, and edits of them. */
import {
  NO_MONITOR,
  PAGE_PERIODS,
  isInGroup,
  newIdOf,
  orderInGroup,
  selectsMonitors,
  type MonitorUptime,
  type PagePublication,
  type Selector,
  type StatusPage,
} from '@trustmonitor/protocol';
import { freeIdOf } from '../model/new-id.ts';
import { moved } from '../model/steps.ts';

type Groups = StatusPage['groups'];

/** `undefined` removes a field. */
export type PageChanges = { readonly [Name in keyof StatusPage]?: StatusPage[Name] | undefined };

/** Emptied fields are removed. */
export function withChanges(page: StatusPage, changes: PageChanges): StatusPage {
  const fields = Object.entries({ ...page, ...changes }).filter(
    ([name, value]) => value !== undefined && (value !== '' || name === 'title' || name === 'id'),
  );
  return Object.fromEntries(fields) as unknown as StatusPage;
}

/** The id of a new page: the address that was typed, or else a free one from its title. `new` is the editor's own path. */
export const chooseId = (
  { id, title }: Pick<StatusPage, 'id' | 'title'>,
  others: readonly Pick<StatusPage, 'id'>[],
): string =>
  id.trim() === '' ? freeIdOf(title, ['new', ...others.map((one) => one.id)]) : newIdOf(id);

/** Who can open a page. A `public` one is listed at `/status`, and one for a `link` is not. */
export type Visibility = NonNullable<StatusPage['access']> | 'link';

export const readVisibility = ({
  access = 'public',
  listed,
}: Pick<StatusPage, 'access' | 'listed'>): Visibility =>
  access === 'public' && listed === false ? 'link' : access;

export function changeVisibility(to: Visibility): PageChanges {
  if (to === 'password' || to === 'sign-in')
    return { access: to, password: undefined, embedOrigins: undefined };
  return { access: 'public', password: undefined, listed: to === 'link' ? false : undefined };
}

export type Member = Pick<
  MonitorUptime,
  'monitor' | 'name' | 'group' | 'labels' | 'state' | 'planned'
>;

export interface ShownGroup {
  readonly name: string;
  readonly members: readonly Member[];
  /** True if members are listed by id and can be moved, false if a rule selects them. */
  readonly isListed: boolean;
}

const isId = (pattern: string): boolean => !pattern.includes('*');

function isListed({ select }: Groups[number]): boolean {
  if (!selectsMonitors(select)) return true;
  const { monitors, groups, labels } = select;
  return groups === undefined && labels === undefined && (monitors?.every(isId) ?? false);
}

/** Each monitor in the first group that selects it, as the page shows it. */
export function shownGroups(
  groups: Groups,
  monitors: readonly Member[],
  names?: StatusPage['names'],
): ShownGroup[] {
  const taken = new Set<string>();
  const all = monitors.map((member) => ({ ...member, id: member.monitor }));
  return groups.map((group) => {
    const some = all.filter((one) => !taken.has(one.id) && isInGroup(one, group));
    const members = orderInGroup(some, group, names);
    for (const { monitor } of members) taken.add(monitor);
    return { name: group.name, members, isListed: isListed(group) };
  });
}

type Listed = Pick<Member, 'monitor' | 'name'>;

/** A list may name a monitor by its id or by its name. */
const isEntryOf = ({ monitor, name }: Listed, entry: string): boolean =>
  entry === monitor || entry === name;

/**
 * Moves a monitor to the end of group `to`, or to the place of `target` in it. Null removes it from the page, unless a
 * rule selects it.
 */
export function moveTo(groups: Groups, member: Listed, to: number | null, target?: Listed): Groups {
  return groups.map((group, i) => {
    if (!isListed(group)) return group;
    const before = selectsMonitors(group.select) ? (group.select.monitors ?? []) : [];
    const others = before.filter((entry) => !isEntryOf(member, entry));
    const place = target === undefined ? -1 : before.findIndex((entry) => isEntryOf(target, entry));
    const monitors =
      i === to ? others.toSpliced(place < 0 ? others.length : place, 0, member.monitor) : others;
    return { ...group, select: selecting(monitors) };
  });
}

const selecting = (monitors: readonly string[]): Selector =>
  monitors.length === 0 ? NO_MONITOR : { monitors: [...monitors] };

/** Replaces the rule of group `at` with a list of its current members. */
export const withoutRule = (groups: Groups, at: number, { name, members }: ShownGroup): Groups =>
  groups.with(at, {
    ...groups[at],
    name,
    select: selecting(members.map(({ monitor }) => monitor)),
  });

export const withGroup = (groups: Groups, name: string): Groups => [
  ...groups,
  { name, select: selecting([]) },
];

/**
 * Adds the monitor group `name`, with the monitors that join it later. A rule cannot be combined with a list, so it
 * takes the place of group `at` only if that loses no monitor. Otherwise it becomes the next group.
 */
export function withAllOf(
  groups: Groups,
  at: number,
  name: string,
  monitors: readonly Member[],
): Groups {
  const [group, select] = [groups[at], { groups: [name] }];
  const entries = selectsMonitors(group?.select) ? (group.select.monitors ?? []) : [];
  const members = monitors.filter((one) => one.group === name);
  const isContained = entries.every((entry) => members.some((one) => isEntryOf(one, entry)));
  return group !== undefined && isContained
    ? groups.with(at, { ...group, select })
    : groups.toSpliced(at + 1, 0, { name: name.slice(0, 100), select });
}

export function moveGroup(groups: Groups, from: number, by: 1 | -1): Groups {
  const to = from + by;
  return to < 0 || to >= groups.length ? groups : moved(groups, from, to);
}

/** What restoring a version would show visitors that they cannot see now, as a question. Null if nothing. */
export function restoreQuestion(
  stored: StatusPage,
  version: StatusPage,
  { shown }: Pick<PagePublication, 'shown'>,
): string | null {
  if (version.draft === true) return null;
  if (stored.draft === true) return 'This version is published. Publish it?';
  const access = version.access ?? 'public';
  if (access !== (stored.access ?? 'public'))
    return `This version has other access: ${access}. Restore it?`;
  if (readVisibility(version) === 'public' && readVisibility(stored) === 'link')
    return 'This version is listed at /status, for anyone to see. Restore it?';
  if (shown.length > 0)
    return `This version also shows ${shown.map(({ name }) => name).join(', ')}. Restore it?`;
  return version.evidence === true && stored.evidence !== true
    ? 'This version publishes evidence, with the addresses of its monitors. Restore it?'
    : null;
}

/** Takes bare names and pasted addresses too. What is neither is left for the server to refuse. */
export const readSites = (text: string): string[] =>
  (text.match(/[^\s,]+/g) ?? []).map((site) =>
    (site.includes('://') ? site : `https://${site}`).replace(/^(https?:\/\/[^/?#]+).*/, '$1'),
  );

/** As the options of a list. */
export const PERIODS = PAGE_PERIODS.map((days): [string, string] => [
  String(days),
  days === 365 ? '1 year' : `${days} days`,
]);

export const readPeriod = (text: string) => PAGE_PERIODS.find((days) => String(days) === text);
