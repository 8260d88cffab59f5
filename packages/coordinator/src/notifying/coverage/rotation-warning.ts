/** A rotation's gaps in words. Its card shows the next one, also if no route names it yet. */
import { forecast } from '@trustmonitor/alerting/routing';
import { DAY_MS } from '@trustmonitor/protocol';
import { findPerson, whyUnreachable } from '../../recipients/on-call/people.ts';
import type { StoredRotation } from '../../recipients/on-call/rotations-table.ts';
import { localTime, nameOf, shiftsOf, whoIsOn } from '../../recipients/on-call/schedule.ts';
import type { Known } from '../routing/config.ts';
import { buildConfig } from './settings.ts';
import { outageFacts } from './subjects.ts';

/** Enough notice to find somebody. */
export const WARN_AHEAD_MS = DAY_MS;

/** The first shift in which an alert that is routed to it, and that everybody may see, would miss its people. */
function findGap(rotation: StoredRotation, known: Known, nowMs: number) {
  const notify = `rotation:${rotation.definition.id}`;
  const teams = known.people.flatMap(({ token }) => token.teamRoles.map(({ team }) => team.id));
  const monitor = { id: notify, group: null, labels: {}, teams };
  const facts = outageFacts(monitor, [{ notify, onResolve: true }]);
  const tried = new Set<string>();
  return shiftsOf(rotation, nowMs, nowMs + WARN_AHEAD_MS).find(({ fromMs, people, isOffHours }) => {
    if (isOffHours || tried.has(people.join())) return false;
    tried.add(people.join());
    const atMs = Math.max(fromMs, nowMs);
    const { callees } = forecast(facts, buildConfig({ tree: {}, known }, [notify], atMs), atMs);
    return !callees.some(({ isReached }) => isReached);
  });
}

/** For a shift at `atMs` whose people an alert would miss. */
export function describeMissedShift(
  rotation: StoredRotation,
  known: Known,
  atMs: number,
  nowMs: number,
): string {
  const why = (who: string) => whyUnreachable(findPerson(known.people, who), known.failing);
  const people = whoIsOn(rotation, Math.max(atMs, nowMs));
  const when = atMs <= nowMs ? 'now' : `from ${localTime(atMs, rotation)}`;
  const reasons = people.map((who) => `${who} ${why(who) ?? ''}`).join(', ');
  const what = reasons === '' ? 'Nobody is on call' : 'Nobody can be reached';
  return [
    `${what} in ${nameOf(rotation)} ${when}${reasons && `: ${reasons}`}`,
    'Its alerts go to the fallback recipients instead',
    ...rotation.skipped
      .slice(0, people.length === 0 ? 1 : 0)
      .map((one) => `Skipped in its calendar: ${one}`),
  ].join('. ');
}

export const describeCalendarError = (rotation: StoredRotation): string | null =>
  rotation.error && `The calendar of ${nameOf(rotation)} cannot be read: ${rotation.error}`;

/** A gap within a day, or a calendar that cannot be read; null if all is well. */
export function describeRotationGap(rotation: StoredRotation, known: Known, nowMs: number) {
  const gap = findGap(rotation, known, nowMs);
  const missed = gap && describeMissedShift(rotation, known, gap.fromMs, nowMs);
  return [missed, describeCalendarError(rotation)].filter(Boolean).join('. ') || null;
}
