/** Selector matching. Separate from the schema, so that pages can load it alone. */
import type { Selector } from './selector.ts';

/** Something that may belong to a client. */
export interface OfClient {
  readonly client?: string | null;
}

/** What belongs to a client shows only that client's monitors. For the past, pass the monitor as it was then. */
export const mayShow = ({ client = null }: OfClient, monitor: OfClient): boolean =>
  client === null || client === monitor.client;

export interface Selectable extends OfClient {
  readonly id: string;
  /** Absent from alerts that earlier releases have stored. */
  readonly name?: string;
  readonly group: string | null;
  readonly labels: Readonly<Record<string, string>>;
  /** The teams that own it. Absent: none. */
  readonly teams?: readonly string[];
}

/** The teams that own something. What no team owns selects among all monitors. */
export interface Claim {
  readonly teams: readonly string[];
  /**
   * It spans the teams: it selects the monitors of any, and needs a role in all. Otherwise it selects
   * the monitors that they share, and a role in one is enough.
   */
  readonly isJoint?: boolean;
}

/** A selector as it is evaluated. It is never stored or signed in this form. */
export type ConfinedSelector = Selector &
  OfClient & {
    readonly within?: Claim;
    /** It matches the monitors of these teams and those of no team, but none of other teams. */
    readonly forTeams?: readonly string[];
    /** The ids of monitors that it no longer covers. */
    readonly except?: readonly string[];
  };

export function confine(
  selector: Selector,
  claim: Claim | null,
  client: OfClient['client'] = null,
): ConfinedSelector {
  const own = client === null ? selector : { ...selector, client };
  return claim === null || claim.teams.length === 0 ? own : { ...own, within: claim };
}

/** What a limited channel gets; undefined for any other. */
export const confineChannel = ({ only, client }: OfClient & { readonly only?: Selector }) =>
  only && confine(only, null, client);

export const matchTeam = ({ id }: { readonly id: string }): ConfinedSelector => ({
  within: { teams: [id] },
});

type Member = Pick<Selectable, 'teams'>;

export const sharesTeam = ({ teams = [] }: Member, other: Member): boolean =>
  teams.some((id) => other.teams?.includes(id) === true);

export function isWithinClaim(monitor: Member, claim: Claim | null = null): boolean {
  if (claim === null || claim.teams.length === 0) return true;
  if (claim.isJoint === true) return sharesTeam(monitor, claim);
  return claim.teams.every((id) => monitor.teams?.includes(id) === true);
}

/** Whether both have teams, and none in common. A selector in `dependsOn` does not match across that. */
export const areApart = (one: Member, other: Member): boolean =>
  [one, other].every(({ teams = [] }) => teams.length > 0) && !sharesTeam(one, other);

/** Whether the selector matches every possible monitor: it is empty, or only `*`. */
export function isEverything({ monitors, groups, labels = {} }: Selector): boolean {
  const isAll = (patterns: readonly string[] | undefined): boolean =>
    patterns === undefined || patterns.some((pattern) => /^\*+$/.test(pattern));
  return isAll(monitors) && groups === undefined && Object.keys(labels).length === 0;
}

export function isSelected(monitor: Selectable, selector: ConfinedSelector): boolean {
  const { id, name, group, labels } = monitor;
  return (
    (!isNoticeName(id) ||
      selector.monitors?.some((one) => isNoticeName(one) && fits(id, one)) === true) &&
    isWithinClaim(monitor, selector.within) &&
    mayShow(selector, monitor) &&
    (selector.forTeams === undefined || !areApart(monitor, { teams: selector.forTeams })) &&
    selector.except?.includes(id) !== true &&
    (selector.monitors?.some((one) => fits(id, one) || (fits(name, one) && mayBeName(one))) ??
      true) &&
    (selector.groups?.some((one) => fits(group, one)) ?? true) &&
    (selector.labels === undefined ||
      Object.entries(selector.labels).every(
        ([label, pattern]) => Object.hasOwn(labels, label) && fits(labels[label], pattern),
      ))
  );
}

/** Selectors see a notice as the monitor `notice:TOPIC`, but only if they ask for it: `*` means the real ones. */
const isNoticeName = (name: string): boolean => name.startsWith('notice:');

/** Anybody can call a monitor `source:ID`, which must not give it the routes of that source. */
const mayBeName = (pattern: string): boolean =>
  !/^(source:[a-z0-9*-]+|notice:[a-z._*]+)$/.test(pattern);

/**
 * Linear time for any pattern: the parts between stars are searched left to right, and the last is
 * anchored at the end.
 */
function fits(value: string | null | undefined, pattern: string): boolean {
  if (value === null || value === undefined) return false;
  if (!pattern.includes('*')) return value === pattern;
  const [first = '', ...rest] = pattern.split('*');
  const last = rest.pop() ?? '';
  if (!value.startsWith(first) || value.length < first.length + last.length) return false;
  const end = value.length - last.length;
  let at = first.length;
  for (const part of rest) {
    const found = value.indexOf(part, at);
    if (found < 0 || found + part.length > end) return false;
    at = found + part.length;
  }
  return value.endsWith(last);
}

/** The selector of a status page's group without monitors, since a selector refuses an empty list. */
export const NO_MONITOR: Selector = { monitors: ['-'] };

export const selectsMonitors = (select: Selector | undefined): select is Selector =>
  select !== undefined &&
  (select.monitors?.length !== 1 || select.monitors[0] !== NO_MONITOR.monitors?.[0]);

/** Whether a group of a status page selects the monitor. */
export const isInGroup = (
  monitor: Selectable,
  { select }: { readonly select?: Selector },
): boolean => selectsMonitors(select) && isSelected(monitor, select);

/** A group's monitors in the order of its list, and then by their public names, with `Node 2` before `Node 10`. */
export function orderInGroup<T extends Selectable>(
  members: readonly T[],
  { select }: { readonly select?: Selector },
  names: Readonly<Record<string, string>> = {},
): T[] {
  const collator = new Intl.Collator('en', { numeric: true });
  const selectors = (select?.monitors ?? []).map((pattern) => ({ monitors: [pattern] }));
  return members
    .map((member) => ({
      member,
      place: selectors.findIndex((one) => isSelected(member, one)),
      name: (Object.hasOwn(names, member.id) ? names[member.id] : member.name) ?? member.id,
    }))
    .sort((a, b) => a.place - b.place || collator.compare(a.name, b.name))
    .map(({ member }) => member);
}
