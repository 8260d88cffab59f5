/** Stores a replay: its rounds, its part of the timeline, and its incidents. */
import { isDeepStrictEqual } from 'node:util';
import { formatTimestamp, type LiveEvent, type Verdict } from '@trustmonitor/protocol';
import { requireNewestRing } from '../../core/keys/keyrings.ts';
import { appendToLog } from '../../core/signing/log.ts';
import {
  recordIncidents,
  recordPastIncident,
  type Announcer,
} from '../../core/signing/record-incident.ts';
import { noteUnobserved } from '../../core/signing/unobserved-note.ts';
import { partsOf } from '../../platform/runtime/parts.ts';
import { shareLock } from '../../platform/store/advisory-locks.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { insertEvents } from '../../platform/store/events.ts';
import { lockIncidents, lockOpenIncidents } from '../../platform/store/incidents.ts';
import type { Loggable } from '../../platform/store/log.ts';
import { resetIncidentInState } from '../../platform/store/monitor-states.ts';
import { selectMonitor } from '../../platform/store/monitors.ts';
import { notify } from '../../platform/store/notifications.ts';
import { insertRounds, markCounted } from '../../platform/store/rounds/index.ts';
import { refitCorrections } from '../timeline/outages.ts';
import { selectKnownIncidents } from './gap-table.ts';
import type { Gap, KnownIncident } from './gap.ts';
import { listSetAside } from './later-updates.ts';
import { storeLayer, type Layer } from './layers.ts';
import { redate, type RedatingDeps } from './redate.ts';
import type { DecidedRound, Episode, Replay } from './replay.ts';
import { findUnseenEndMs } from './spans.ts';

const ROUNDS_AT_ONCE = 500;

/** The loop or a person has changed an incident since the gap was read. */
export class GapChanged extends Error {}

export interface Outcome {
  readonly monitor: string;
  readonly gap: Gap;
  readonly replay: Replay;
  readonly spans: Layer;
}

export interface StoringDeps extends RedatingDeps {
  readonly isLogged: boolean;
  /** Explains an incident by what went on at that time. A recovery says so if the monitor fails again by now. */
  readonly announcerAt: (atMs: number, verdictNow?: Verdict) => Announcer;
}

/** Call last in its transaction, because the loop may wait for its locks. Throws `GapChanged` or `RingSuperseded`. */
export async function storeReplay(
  tx: Queryable,
  outcome: Outcome,
  deps: StoringDeps,
): Promise<void> {
  const { monitor, gap, replay, spans } = outcome;
  for (const some of partsOf(replay.decided, ROUNDS_AT_ONCE)) await storeRounds(tx, monitor, some);
  const past = replay.episodes.filter(
    ({ known, end }) => known === undefined && (end === 'resolved' || end === 'unfinished'),
  );
  const records: Loggable[] = [];
  // Before the locks, because a flapping monitor has hundreds.
  for (const episode of past) records.push(...(await recordPast(tx, episode, spans, deps)));
  if (gap.incidents.length + replay.episodes.length > 0) await requireSameIncidents(tx, outcome);
  await storeLayer(tx, monitor, spans);
  const isNews = (one: Episode): boolean =>
    one.known === undefined || one.end === 'resolved' || one === replay.worsening;
  const hasNews = replay.episodes.some(isNews);
  const known = gap.incidents.map(({ id }) => id);
  if (hasNews) {
    records.unshift(...(await redateKnown(tx, outcome, deps)));
    records.push(...(await recordRecovery(tx, replay, deps)));
  }
  await refitCorrections(tx, known);
  const found = past.flatMap(({ steps }) => steps[0]?.effect.incident.id ?? []);
  const changed = [...known, ...found].map((id) => ({ id, monitor }));
  records.push(...(await noteUnobserved(tx, changed, deps)));
  if (!hasNews && records.length === 0) return;
  const events = hasNews
    ? [...replay.episodes.flatMap(listEvents), ...(await releaseLoop(tx, outcome))]
    : [];
  if (deps.isLogged) await appendToLog(tx, records);
  await requireNewestRing(tx, deps.ring);
  await insertEvents(tx, events);
}

async function storeRounds(
  tx: Queryable,
  monitor: string,
  rounds: readonly DecidedRound[],
): Promise<void> {
  await insertRounds(
    tx,
    rounds.map(({ given, closed }) => ({
      ...closed,
      monitor,
      revision: given.rule.revision,
      openedAtMs: closed.openedAt,
      closedAtMs: closed.closedAt,
    })),
  );
  await markCounted(
    tx,
    rounds.flatMap(({ given, closed }) =>
      given.votes
        .filter(({ agent }) => closed.votes.some((one) => one.agent === agent))
        .map(({ agent, attempt = 1 }) => ({ round: closed.id, agent, attempt })),
    ),
  );
}

/** Takes the locks in the loop's order. */
async function requireSameIncidents(
  tx: Queryable,
  { monitor, gap, replay }: Outcome,
): Promise<void> {
  await shareLock(tx, 'stopping');
  await lockOpenIncidents(tx, [monitor]);
  await lockIncidents(
    tx,
    gap.incidents.map(({ id }) => id),
  );
  const own = new Set(
    replay.episodes.flatMap(({ steps, known, end }) =>
      known === undefined && (end === 'resolved' || end === 'unfinished')
        ? steps[0]?.effect.incident.id
        : [],
    ),
  );
  const others = (await selectKnownIncidents(tx, monitor, gap.fromMs)).filter(
    ({ id }) => !own.has(id),
  );
  if (!isDeepStrictEqual(others.map(pickStored), gap.incidents.map(pickStored)))
    throw new GapChanged();
}

/** Without what `setUpdatesAside` changes. */
const pickStored = ({
  kind: _kind,
  settledMs: _ms,
  standing: _standing,
  ...stored
}: KnownIncident) => stored;

function recordPast(
  tx: Queryable,
  episode: Episode,
  spans: Layer,
  deps: StoringDeps,
): Promise<Loggable[]> {
  const announcer = deps.announcerAt(episode.steps[0]?.effect.at ?? 0);
  const unseenEndMs = episode.end === 'resolved' ? undefined : findUnseenEndMs(episode, spans);
  return recordPastIncident(tx, episode.steps, { ...deps, announcer }, unseenEndMs);
}

/** The recovery of an open incident is an ordinary record, and is left to `recordRecovery`. */
async function redateKnown(
  tx: Queryable,
  { gap, replay: { episodes, worsening } }: Outcome,
  deps: StoringDeps,
): Promise<Loggable[]> {
  const records: Loggable[] = [];
  for (const incident of gap.incidents) {
    const start = episodes.find(({ next }) => next === incident)?.steps ?? [];
    const ending = episodes.find(({ known, end }) => known === incident && end === 'resolved');
    const end = incident.resolvedAtMs === null ? [] : (ending?.steps ?? []);
    const updates = worsening?.known === incident ? worsening.steps : [];
    if (start.length + updates.length + end.length + listSetAside(incident).length > 0)
      records.push(...(await redate(tx, incident, { start, updates, end }, deps)));
  }
  return records;
}

/** People who were paged get the recovery, and nothing that it has overtaken. An outage that goes on pages again. */
async function recordRecovery(
  tx: Queryable,
  { recovery, relapse, endsDown }: Replay,
  deps: StoringDeps,
): Promise<Loggable[]> {
  if (recovery === undefined) return [];
  const verdictNow = relapse?.steps.at(-1)?.effect.verdict ?? (endsDown ? 'down' : undefined);
  const usual = deps.announcerAt(recovery.steps[0]?.effect.at ?? 0, verdictNow);
  const announcer: Announcer = {
    summarise: (db, some) => usual.summarise(db, some),
    queueAlerts: (db, some) =>
      usual.queueAlerts(
        db,
        some.filter(({ effect }) => effect.step === 'resolve'),
      ),
    completeIncidents: () => Promise.resolve(),
  };
  const records = await recordIncidents(tx, recovery.steps, { ...deps, announcer });
  if (relapse === undefined) return records;
  const again = { ...deps, announcer: deps.announcerAt(relapse.steps[0]?.effect.at ?? 0) };
  return [...records, ...(await recordIncidents(tx, relapse.steps, again))];
}

const EVENTS = {
  resolved: 'incident.resolved',
  unfinished: 'incident.resolved',
  continued: 'incident.updated',
} as const;

function listEvents({ steps, known, next, end }: Episode): LiveEvent[] {
  if (end === 'kept' || (end === null && known !== undefined)) return [];
  return steps.slice(-1).map(({ scheduled, effect: { at, incident, verdict } }) => ({
    type: end === null ? 'incident.opened' : EVENTS[end],
    at: formatTimestamp(at),
    incident: next?.id ?? incident.id,
    monitor: scheduled.definition.id,
    verdict: next?.verdict ?? verdict,
  }));
}

/** The loop goes on without the incident that has ended, or with the one that followed it. */
async function releaseLoop(
  tx: Queryable,
  { monitor, replay, spans }: Outcome,
): Promise<LiveEvent[]> {
  const round = replay.recovery?.steps.at(-1)?.effect.rounds.at(-1);
  if (round === undefined) return [];
  const from = (await selectMonitor(tx, monitor))?.verdict ?? null;
  const again = replay.relapse?.steps.at(-1)?.effect;
  const to = again?.verdict ?? (spans.at(-1)?.state === 'up' ? 'up' : from);
  const open = again && { standing: again.verdict, incident: again.incident };
  await resetIncidentInState(tx, monitor, to, open);
  await notify(tx, 'hasten', monitor);
  if (to === null || to === from) return [];
  return [
    {
      type: 'verdict.changed',
      at: formatTimestamp(round.closedAt),
      monitor,
      round: round.id,
      from,
      to,
    },
  ];
}
