/** Turns a rotation that follows a calendar into one that needs none. */
import { findTurns, wallTimeOf, instantOf, type Irregular } from '@trustmonitor/alerting';
import {
  MAX_FILED_OVERRIDES,
  formatDuration,
  formatTimestamp,
  type RotationConversion,
} from '@trustmonitor/protocol';
import { listSome } from '../../platform/runtime/text.ts';
import { findPerson, type Person } from './people.ts';
import type { StoredRotation } from './rotations-table.ts';
import { localTime, withAddresses } from './schedule.ts';

const BY_HAND = 'Keep the shifts in another calendar, or enter the people yourself';
const PROBLEMS: Readonly<Record<Irregular['why'], (when: string) => string>> = {
  gap: (when) =>
    `nobody is on call at ${when}, and the uncovered times do not repeat every week. ${BY_HAND}`,
  overlap: (when) => `several people are on call at ${when}. Give each layer its own rotation`,
  zone: (when) =>
    `its handovers are an hour off from ${when}. Give the rotation the time zone of the schedule`,
  order: (when) => `its shifts until ${when} do not repeat in one order and length. ${BY_HAND}`,
};

/** Saves nothing. */
export function planConversion(
  stored: StoredRotation,
  people: readonly Person[],
  nowMs: number,
): RotationConversion {
  const { ical, ...kept } = stored.definition;
  const { owner } = stored;
  const refuse = (problem: string) => ({ rotation: null, comparedUntil: null, owner, problem });
  if (ical === undefined) return refuse('it follows no calendar');
  if (stored.error !== null && stored.events.length === 0)
    return refuse(`its calendar cannot be read: ${stored.error}`);
  if (stored.events.length === 0)
    return refuse('no shift has been read from its calendar. If it is new, try again in a minute');
  const found = findTurns(withAddresses(stored, people).events, kept.timezone, nowMs, kept.hours);
  if ('why' in found) return refuse(PROBLEMS[found.why](localTime(found.atMs, stored)));

  const { turns, untilMs } = found;
  const named = new Set([...turns.people, ...found.overrides.map(({ person }) => person)]);
  const unknown = [...named].filter((who) => findPerson(people, who)?.email !== who);
  if (unknown.length > 0)
    return refuse(`there is no account for ${listSome(unknown)}. Invite them first`);
  const overrides = [
    ...found.overrides.map((one) => ({
      person: one.person,
      from: writeTime(one.fromMs, kept.timezone),
      until: writeTime(one.untilMs, kept.timezone),
    })),
    ...(kept.overrides ?? []),
  ];
  if (overrides.length > MAX_FILED_OVERRIDES)
    return refuse(PROBLEMS.order(localTime(untilMs, stored)));
  const rotation = {
    ...kept,
    people: [...turns.people],
    start: formatTimestamp(turns.startWallMs).slice(0, 16),
    every: formatDuration(turns.everyMs),
    ...(found.hours && { hours: [...found.hours] }),
    ...(overrides.length > 0 && { overrides }),
  };
  return { rotation, comparedUntil: formatTimestamp(untilMs), owner, problem: null };
}

/** In local time, unless that would be read as another instant. */
function writeTime(atMs: number, timezone: string): string {
  const wallMs = wallTimeOf(atMs, timezone);
  return instantOf(wallMs, timezone) === atMs
    ? formatTimestamp(wallMs).slice(0, 16)
    : formatTimestamp(atMs);
}
