/** Which of a round's members are asked, and which one first. */
import { OWN_REGION, type Member } from '@trustmonitor/protocol';
import { hasUnsettledRegion, listRegionsIn } from './affected.ts';
import { confirmedStateOf } from './confirmed-state.ts';
import type { EngineEvent, Excluded } from './events.ts';
import type { MonitorState } from './types.ts';

export type RoundDue = Extract<EngineEvent, { type: 'round.due' }>;

/** Sorts and deduplicates by region: one listed under two groups would vote twice. */
export function inOrder(members: readonly Member[]): readonly Member[] {
  const ascends = ({ region }: Member, i: number): boolean =>
    i === 0 || (members[i - 1]?.region ?? region) < region;
  if (members.every(ascends)) return members;
  return members
    .filter(({ region }, i) => members.findIndex((other) => other.region === region) === i)
    .toSorted((a, b) => (a.region < b.region ? -1 : 1));
}

/** Drained regions, plus quarantined ones unless that would leave fewer than k groups. */
export function unaskedOf(
  members: readonly Member[],
  { quarantined = [], drained = [] }: Excluded,
  required: number,
): string[] {
  if (quarantined.length + drained.length === 0) return [];
  const out = new Set([...quarantined, ...drained]);
  const left = members.filter(({ region }) => !out.has(region));
  const canSpare = new Set(left.map(({ group }) => group)).size >= required;
  const regions = members.map(({ region }) => region);
  return regions.filter((region) => (canSpare ? out.has(region) : drained.includes(region)));
}

/** Refused regions would keep a `partial` incident open permanently, so they sit it out like quarantined ones. */
export function withRefused(state: MonitorState, excluded: Excluded): Excluded {
  if (state.incident?.kind !== 'partial') return excluded;
  const quarantined = [...(excluded.quarantined ?? []), ...listRegionsIn(state, 'refused')];
  return { ...excluded, quarantined };
}

/** The first in turn that may be asked. */
export function nextPrimary(
  members: readonly Member[],
  unasked: readonly string[],
  rotation: number,
): Member | undefined {
  for (let i = 0; i < members.length; i += 1) {
    const member = members[(rotation + i) % members.length];
    if (member !== undefined && !unasked.includes(member.region)) return member;
  }
  return undefined;
}

/** Only the server's own agent shows whether a new target is in a network that other regions cannot reach. */
export function firstPrimary(
  { verdict, rotation }: MonitorState,
  members: readonly Member[],
  unasked: readonly string[],
): Member | undefined {
  const own = verdict === null ? members.findIndex(({ region }) => region === OWN_REGION) : -1;
  return nextPrimary(members, unasked, own < 0 ? rotation : own);
}

/** One region's vote is enough only while the monitor is fully healthy. */
export function rotates(
  state: MonitorState,
  { isSparing = false, isAlone = false }: Pick<RoundDue, 'isSparing' | 'isAlone'>,
): boolean {
  const { config, verdict, streak, unknown, grey, intermittent } = state;
  const spares = isSparing || isAlone;
  const countsAsUp = verdict === null && spares;
  // A target that turns regions away must not get more requests than a healthy one.
  const isHealthy =
    unknown === null
      ? verdict === 'up' || countsAsUp
      : unknown.turnedAway === true && confirmedStateOf(state) === 'up';
  // A crowded server may owe its passing failures to our own requests.
  const looks = grey.score > 0 || (intermittent !== undefined && unknown === null);
  const isSuspect = streak !== null || (looks && !spares);
  const mayRotate = config.mode === 'rotate' || isAlone;
  return mayRotate && isHealthy && !isSuspect && !hasUnsettledRegion(state);
}
