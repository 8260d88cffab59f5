/** What happened to the members of an incident group, as the console and the write-up tell it. */
import { describeGroupReason } from './incident-groups.ts';
import type { IncidentResource, TimelineEntry } from './incidents.ts';
import { outageLength } from './outage-length.ts';

type Members = readonly IncidentResource[];

/** Changes that follow the first within this time are told as one. */
const WAVE_MS = 60_000;

/** From the first failed check to the last recovery. `endedAt` is null while a member is open. */
export function spanOfGroup(members: Members): { beganAt: string; endedAt: string | null } {
  const ends = members.flatMap(({ endedAt }) => endedAt ?? []);
  return {
    beganAt: members.map(({ beganAt }) => beganAt).sort()[0] ?? '',
    endedAt: ends.length < members.length ? null : (ends.sort().at(-1) ?? null),
  };
}

/** The length of that span, and the time that it leaves out. Our own gaps hit all members at once, so the longest counts. */
export function measureGroup(
  members: Members,
  nowMs: number,
): { lengthMs: number; unobservedMs: number } {
  const { beganAt, endedAt } = spanOfGroup(members);
  const spanMs = (endedAt === null ? nowMs : Date.parse(endedAt)) - Date.parse(beganAt);
  const gapMs = Math.max(...members.map((one) => one.unobservedMs ?? 0));
  const lengthMs = Math.max(spanMs - gapMs, ...members.map((one) => outageLength(one, nowMs)));
  return { lengthMs, unobservedMs: spanMs - lengthMs };
}

interface GroupChange {
  readonly at: string;
  readonly isEnd: boolean;
  /** `12 more outages confirmed` */
  readonly text: string;
}

/** Confirmations, then resolutions, each oldest first. */
export function listGroupChanges(members: Members): GroupChange[] {
  const ordered = members.toSorted((a, b) => a.openedAt.localeCompare(b.openedAt));
  return [
    ...listWaves(ordered.slice(0, 1), false),
    ...listWaves(ordered.slice(1), false),
    ...listWaves(ordered, true),
  ];
}

function listWaves(members: Members, isEnd: boolean): GroupChange[] {
  const changes = members.flatMap(({ monitorName: name, openedAt, resolvedAt }) => {
    const at = isEnd ? resolvedAt : openedAt;
    return at === null ? [] : { at, lastAt: at, name, count: 1 };
  });
  const waves: typeof changes = [];
  for (const change of changes.sort((a, b) => a.at.localeCompare(b.at))) {
    const last = waves.at(-1);
    if (last !== undefined && Date.parse(change.at) - Date.parse(last.at) < WAVE_MS)
      Object.assign(last, { count: last.count + 1, lastAt: change.at });
    else waves.push(change);
  }
  return waves.map(({ at, lastAt, name, count }) => {
    const what = count === 1 ? `Outage of ${name}` : `${count} ${isEnd ? '' : 'more '}outages`;
    const seconds = Math.ceil((Date.parse(lastAt) - Date.parse(at)) / 1_000);
    const within = seconds > 1 ? ` within ${seconds} s` : '';
    return {
      at: isEnd ? lastAt : at,
      isEnd,
      text: `${what} ${isEnd ? 'resolved' : 'confirmed'}${within}`,
    };
  });
}

/** Without repeats: a webhook gets the same kind of message for each member. `timeline` is oldest first. */
export function listResponses(timeline: readonly TimelineEntry[]): TimelineEntry[] {
  const listedAtMs = new Map<string, number>();
  return timeline.filter((entry) => {
    if (entry.type !== 'notified') return true;
    const [key, atMs] = [`${entry.channel} ${entry.message} ${entry.state}`, Date.parse(entry.at)];
    if (atMs - (listedAtMs.get(key) ?? -Infinity) < WAVE_MS) return false;
    listedAtMs.set(key, atMs);
    return true;
  });
}

/** Why it is in its group. `names` has the monitors' names by id. */
export function explainMember(
  { group }: IncidentResource,
  names: ReadonlyMap<string, string>,
): string {
  if (group === undefined) return '';
  const name = group.reason === 'dependency' ? names.get(group.place ?? '') : undefined;
  return describeGroupReason({ ...group, place: name ?? group.place });
}
