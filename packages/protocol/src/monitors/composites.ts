/** Which monitors are a composite's members, and what their states make of it. */
import type { CompositeRule } from '../check-definitions/composite-rule.ts';
import { isSelected, sharesTeam, type Selectable } from '../selectors/selection.ts';

export interface Combinable extends Selectable {
  /** Only for a composite. */
  readonly rule?: CompositeRule | null | undefined;
}

/** The worst first. `pending`: it has had no verdict yet. */
export const MEMBER_STATES = ['down', 'partial', 'unknown', 'paused', 'pending', 'up'] as const;
export type MemberState = (typeof MEMBER_STATES)[number];

/** Composites do not nest. A team's selector finds only that team's monitors, or it would reveal the states of others. */
export function isMemberOf(composite: Combinable, monitor: Combinable): boolean {
  const { rule, teams = [] } = composite;
  if (!rule || monitor.rule) return false;
  if (Array.isArray(rule.members)) return rule.members.includes(monitor.id);
  return (
    (teams.length === 0 || sharesTeam(composite, monitor)) && isSelected(monitor, rule.members)
  );
}

/** How many of `size` members must be down. A percentage is rounded up. */
export function countThreshold({ downWhen }: CompositeRule, size: number): number {
  if (typeof downWhen === 'number') return downWhen;
  if (downWhen === 'any') return 1;
  return downWhen === 'all' ? size : Math.ceil((Number.parseInt(downWhen, 10) * size) / 100);
}

/** Why it could never be down with this many members; null if it can. */
export function findRuleFault(rule: CompositeRule, size: number): string | null {
  if (size === 0) return 'its selector matches no monitor';
  const threshold = countThreshold(rule, size);
  return threshold > size ? `${threshold} members must be down, and it has only ${size}` : null;
}

interface Tally {
  readonly verdict: 'up' | 'degraded' | 'down' | 'unknown';
  /** `1 of 3 down, 1 paused` */
  readonly summary: string;
}

export function tallyMembers(
  rule: CompositeRule,
  members: readonly { readonly state: MemberState }[],
): Tally {
  const size = members.length;
  const fault = findRuleFault(rule, size);
  if (fault !== null) return { verdict: 'unknown', summary: fault };
  const count = (...states: MemberState[]): number =>
    members.filter(({ state }) => states.includes(state)).length;
  if (count('up') === size) return { verdict: 'up', summary: `${size} of ${size} up` };

  const summary = MEMBER_STATES.filter((state) => state !== 'up' && count(state) > 0)
    .map((state, i) => {
      const word = state === 'partial' ? 'partly down' : state;
      return `${count(state)}${i === 0 ? ` of ${size}` : ''} ${word}`;
    })
    .join(', ');
  const threshold = countThreshold(rule, size);
  if (count('down') >= threshold) return { verdict: 'down', summary };
  const mayBeDown = count('down', 'unknown', 'paused', 'pending') >= threshold;
  return { verdict: mayBeDown ? 'unknown' : 'degraded', summary };
}

/** In a composite's vote: the members that are down (`monitors`), and their `incidents`. */
export const MEMBERS_FINDING = 'members';
