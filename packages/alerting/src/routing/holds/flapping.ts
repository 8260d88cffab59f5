/**
 * A flapping monitor. `alerting/src/flapping.ts` has the state machine.
 *
 * Each beginning and each end of an incident is a turn; these and each change of an open incident's
 * verdict are changes. A monitor flaps from the fifth turn (a third outage) within an hour, or from the fourth
 * change of one incident's verdict, until it has had no change for half an hour.
 *
 * Outages that began in maintenance are not counted, nor those that people have marked as false alarms or as planned.
 *
 * A calm monitor is reported at once. The change that makes it flap is notified at once, as a separate
 * flapping alert, which has the steps and reminders of the whole episode: see `turn/episode.ts`. Incidents are still
 * recorded, but notified only once they have been open for LASTS_AFTER.
 *
 * The last message stays true: once a state has lasted STABLE_AFTER, each receiver that was last notified of
 * another one gets an update: of the incident if it was notified of that, or else of the flapping alert.
 */
import { HOUR_MS, type Verdict } from '@trustmonitor/protocol';
import { detectFlapping, flappingEndsAt, settleFlapping, type FlapRule } from '../../flapping.ts';
import {
  listResponders,
  type AlertState,
  type IncidentChange,
  type LastWord,
  type MonitorMemory,
} from '../model/alert.ts';
import type { AlertFacts } from '../model/facts.ts';
import { flappingKey } from '../model/kinds.ts';
import { isPending } from '../model/receiver.ts';

export const CALM_AFTER_MS = 1_800_000;
const TURNS: FlapRule = { threshold: 5, windowMs: HOUR_MS, stableForMs: CALM_AFTER_MS };
const VERDICT_CHANGES: FlapRule = { ...TURNS, threshold: 4 };
export const LASTS_AFTER_MS = 300_000;
/** A wrong last message must be corrected within two minutes, and grouping and delivery need the rest. */
const STABLE_AFTER_MS = 90_000;
/** Longer than any dependent needs to recover, and than any symptom looks back. */
const RECOVERED_FOR_MS = 24 * HOUR_MS;

export const CALM: MonitorMemory = {
  changes: [],
  flappingSinceMs: null,
  lastTurn: null,
  notices: [],
  recoveredAtMs: null,
};

/** The flapping alert, routed like the incident that triggered it. */
export function flappingFacts(incident: AlertFacts, monitor: string): AlertFacts {
  return { ...incident, key: flappingKey(monitor), kind: 'flapping' };
}

/** Whether these are the facts of a flapping alert whose monitor is up for now. */
export const isBetweenOutages = (
  { kind, monitor }: AlertFacts,
  { incidents }: { readonly incidents: ReadonlyMap<string, AlertFacts> },
): boolean => kind === 'flapping' && !incidents.has(monitor?.id ?? '');

/** Whether an outage of a flapping monitor has the episode's steps and reminders, in place of the flapping alert. */
export const leadsEpisode = (incident: AlertState, atMs: number): boolean =>
  atMs >= incident.openedAtMs + LASTS_AFTER_MS || !listResponders(incident).every(isPending);

/** Records that an incident opened, resolved or changed its verdict. */
export function noteChange(
  memory: MonitorMemory,
  { news, isTurn, incident }: Omit<IncidentChange, 'atMs'> & { readonly news: number },
  atMs: number,
): MonitorMemory {
  const all = [...memory.changes, { atMs, isTurn, incident }];
  const detect = (rule: FlapRule, changes: readonly IncidentChange[]) =>
    detectFlapping(rule, { changes, isFlapping: memory.flappingSinceMs !== null }, atMs);
  const turns = detect(
    TURNS,
    all.filter((change) => change.isTurn),
  );
  const verdicts = detect(VERDICT_CHANGES, isTurn ? [] : all.filter((change) => !change.isTurn));
  const changes = [...turns.changes, ...verdicts.changes];
  const isFlapping = turns.isFlapping || verdicts.isFlapping;
  const flappingSinceMs = isFlapping ? (memory.flappingSinceMs ?? atMs) : null;
  return { ...memory, changes, flappingSinceMs, lastTurn: news };
}

/** Forgets the changes of these incidents. That ends the flapping, which they helped to cause. Returns the same object if there are none. */
export function withoutExcused(
  memory: MonitorMemory,
  excused?: ReadonlySet<string>,
): MonitorMemory {
  const changes = memory.changes.filter(({ incident = '' }) => excused?.has(incident) !== true);
  if (changes.length === memory.changes.length) return memory;
  return { ...memory, changes, flappingSinceMs: null, lastWords: [] };
}

/** Applies elapsed time. Null once the memory can be dropped. */
export function calmDown(memory: MonitorMemory, atMs: number): MonitorMemory | null {
  const stableSinceMs = lastChangeAt(memory);
  if (stableSinceMs === null) return atMs >= forgetsAt(memory) ? null : memory;
  const flapping = { changes: memory.changes, isFlapping: true };
  const { changes, isFlapping } = settleFlapping(TURNS, flapping, { stableSinceMs, atMs });
  return isFlapping ? memory : { ...memory, flappingSinceMs: null, changes, lastWords: [] };
}

/** When the memory of a calm monitor has no effect any more. */
export function forgetsAt({ changes, recoveredAtMs, incidentEndedAtMs }: MonitorMemory): number {
  const endedAtMs = Math.max(recoveredAtMs ?? -Infinity, incidentEndedAtMs ?? -Infinity);
  return Math.max(
    endedAtMs + RECOVERED_FOR_MS,
    ...changes.map(({ atMs }) => atMs + TURNS.windowMs),
  );
}

/** Replays a monitor's changes, oldest first. Returns those that happened while it was flapping. */
export function flappingChanges<Change extends { readonly atMs: number; readonly isTurn: boolean }>(
  changes: readonly Change[],
): Change[] {
  let memory = CALM;
  return changes.filter(({ atMs, isTurn }) => {
    memory = noteChange(calmDown(memory, atMs) ?? CALM, { news: 0, isTurn }, atMs);
    return memory.flappingSinceMs !== null;
  });
}

/** When flapping ends; null if the monitor is not flapping. */
export function calmAt(memory: MonitorMemory): number | null {
  const changedAtMs = lastChangeAt(memory);
  return changedAtMs === null ? null : flappingEndsAt(TURNS, changedAtMs);
}

/** When the latest state counts as stable; null if the monitor is not flapping. */
export function stableAt(memory: MonitorMemory): number | null {
  const changedAtMs = lastChangeAt(memory);
  return changedAtMs === null ? null : changedAtMs + STABLE_AFTER_MS;
}

/** When a flapping monitor last changed. */
function lastChangeAt({ changes, flappingSinceMs }: MonitorMemory): number | null {
  return flappingSinceMs === null ? null : (changes.at(-1)?.atMs ?? flappingSinceMs);
}

export function findNotifiedVerdict(
  { lastWords }: MonitorMemory,
  channel: string,
): Verdict | undefined {
  return lastWords?.find((one) => one.channel === channel)?.verdict;
}

/** The verdict that the channel's flapping alert shows. At a pager, the end of an incident leaves that alert open. */
export function findFlappingVerdict(
  { lastWords }: MonitorMemory,
  channel: string,
): Verdict | undefined {
  const word = lastWords?.find((one) => one.channel === channel);
  return word?.ofFlapping ?? word?.verdict;
}

export function noteNotifiedVerdict(memory: MonitorMemory, word: LastWord): MonitorMemory {
  const others = memory.lastWords?.filter((one) => one.channel !== word.channel) ?? [];
  return { ...memory, lastWords: [...others, word] };
}
