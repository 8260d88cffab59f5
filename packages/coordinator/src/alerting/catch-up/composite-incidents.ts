/**
 * Gives each outage that a composite had in a gap one incident. Only the coordinator votes on a composite, and no vote
 * can be signed for the past. So a signed incident whose ends move gets a note with its times.
 */
import { outsideOf, type Span } from '@trustmonitor/evidence';
import { formatTimestamp, type LiveEvent } from '@trustmonitor/protocol';
import { requireNewestRing } from '../../core/keys/keyrings.ts';
import { logSigned } from '../../core/signing/documents.ts';
import { noteUnobserved } from '../../core/signing/unobserved-note.ts';
import { fillComposite, type Filled } from '../../history/late-rounds/composite.ts';
import { redateIncident, selectKnownIncidents } from '../../history/late-rounds/gap-table.ts';
import type { KnownIncident } from '../../history/late-rounds/gap.ts';
import { flatten } from '../../history/late-rounds/layers.ts';
import { signRestatement } from '../../history/late-rounds/redate.ts';
import { refitCorrections } from '../../history/timeline/outages.ts';
import { shareLock } from '../../platform/store/advisory-locks.ts';
import type { CountedComposite } from '../../platform/store/composites.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { insertEvents } from '../../platform/store/events.ts';
import { lockIncidents, selectIncident } from '../../platform/store/incidents.ts';
import { resetIncidentInState } from '../../platform/store/monitor-states.ts';
import { selectMonitor } from '../../platform/store/monitors.ts';
import { notify } from '../../platform/store/notifications.ts';
import { selectMarkedSpans, type MarkedSpan } from '../../platform/store/timeline.ts';
import { insertAlertEvents } from '../../messages/alerts-table.ts';
import { restateIncident, withRelapse } from '../../messages/announce.ts';
import { storedFacts } from '../../messages/facts.ts';
import {
  recordPastOutage,
  type CompositeDeps,
  type PastOutage,
  type Signed,
} from './composite-past.ts';

/** A composite's own round follows its members' by a moment. */
const NOTABLE_MS = 1_000;

export interface CompositeGap {
  readonly span: Span;
  /** The loop may still write the timeline from here on. */
  readonly frontierMs: number;
  /** Whether the loop is to open the incident of an outage that goes on. */
  readonly awaitsLoop: boolean;
}

export interface CompositeOutcome {
  /** The outages that had no incident. */
  readonly found: readonly PastOutage[];
  /** The new times of incidents whose end was already notified. */
  readonly corrected: readonly Span[];
  readonly downUntilMs: number | null;
  /** An outage goes on without an incident, so call again when the loop has opened it. */
  readonly isPending: boolean;
}

/** Repeating it changes nothing. Throws `RingSuperseded`. */
export async function catchUpComposite(
  tx: Queryable,
  composite: CountedComposite,
  { span, frontierMs, awaitsLoop }: CompositeGap,
  deps: CompositeDeps,
): Promise<CompositeOutcome> {
  const { id } = composite.monitor;
  await shareLock(tx, 'stopping');
  const ids = (await selectKnownIncidents(tx, id, span.fromMs)).map((one) => one.id);
  await lockIncidents(tx, ids);
  const filled = await fillComposite(tx, composite, span, frontierMs);
  const timeline = flatten([await selectMarkedSpans(tx, id, filled.range)]);
  const down = timeline.filter(({ state }) => state === 'down');
  const rest = listUncovered(down, filled);
  const startOf = (one: KnownIncident) => rest.find(({ toMs }) => toMs === one.beganAtMs);
  const orphans = rest.filter((one) => filled.incidents.every((known) => startOf(known) !== one));
  const going = orphans.find(({ toMs }) => awaitsLoop && toMs >= frontierMs);

  const [records, events]: [Signed[], LiveEvent[]] = [[], []];
  const corrected: Span[] = [];
  const at = formatTimestamp(deps.clock());
  for (const incident of filled.incidents) {
    const [fromMs, toMs] = [startOf(incident)?.fromMs, filled.endsMs.get(incident)];
    if (fromMs === undefined && toMs === undefined) continue;
    records.push(...(await restate(tx, { ...incident, monitor: id }, { fromMs, toMs }, deps)));
    const hasEnded = toMs !== undefined && incident.resolvedAtMs === null;
    if (hasEnded) await announceEnd(tx, incident, toMs, timeline.at(-1), deps);
    if (incident.endedAtMs !== null && incident.unsigned !== 'all')
      corrected.push({ fromMs: fromMs ?? incident.beganAtMs, toMs: toMs ?? incident.endedAtMs });
    const verdict = toMs === undefined ? incident.verdict : 'up';
    const type = hasEnded ? 'incident.resolved' : 'incident.updated';
    events.push({ type, at, incident: incident.id, monitor: id, verdict });
  }
  const found = [];
  for (const outage of orphans.filter((one) => one !== going)) {
    const after = timeline.find(({ fromMs }) => fromMs === outage.toMs)?.state;
    const one = { ...outage, isEndUnseen: after !== 'up' && after !== 'degraded' };
    const { signed, ...row } = await recordPastOutage(tx, composite, one, deps);
    records.push(...signed);
    events.push({ type: 'incident.resolved', at, monitor: id, ...row });
    found.push(one);
  }
  records.push(
    ...(await noteUnobserved(
      tx,
      ids.map((one) => ({ id: one, monitor: id })),
      deps,
    )),
  );
  await refitCorrections(tx, ids);
  if (deps.isLogged && deps.signer !== null && records.length > 0) {
    await logSigned(tx, 'record', records, deps.signer);
    await requireNewestRing(tx, deps.ring);
  }
  await insertEvents(tx, events);
  return {
    found,
    corrected,
    downUntilMs: down.at(-1)?.toMs ?? null,
    isPending: going !== undefined,
  };
}

/** The downtime that belongs to no incident. */
function listUncovered(down: readonly Span[], { incidents, endsMs }: Filled): Span[] {
  const covered = incidents.map((one) => ({
    fromMs: one.beganAtMs,
    toMs: endsMs.get(one) ?? one.resolvedAtMs ?? Infinity,
  }));
  return down
    .flatMap(({ fromMs, toMs }) => outsideOf({ fromMs, toMs }, covered))
    .filter(({ fromMs, toMs }) => toMs - fromMs > NOTABLE_MS);
}

/** Returns the records to log. It closes a chain whose outage has ended. */
async function restate(
  tx: Queryable,
  incident: KnownIncident & { readonly monitor: string },
  { fromMs, toMs }: Record<keyof Span, number | undefined>,
  deps: CompositeDeps,
): Promise<Signed[]> {
  const unsigned = toMs === undefined ? 'start' : fromMs === undefined ? 'end' : 'ends';
  await redateIncident(
    tx,
    incident,
    { beganAtMs: fromMs, resolvedAtMs: toMs, unsigned },
    deps.clock(),
  );
  const hasMovedEnd = incident.unsigned === 'end' || incident.unsigned === 'ends';
  const endMs = toMs ?? (hasMovedEnd ? incident.resolvedAtMs : null);
  const keepsOpen = endMs === null && incident.resolvedAtMs === null;
  const times = { fromMs: fromMs ?? incident.beganAtMs, toMs: endMs, keepsOpen };
  const closed = endMs === null ? [] : [{ ...incident, closing: { ...times, toMs: endMs } }];
  const notes = await noteUnobserved(tx, closed, deps);
  return [...notes, ...(await signRestatement(tx, incident.id, times, deps))];
}

/** Notifies the people who were paged, and lets the loop go on without the incident. */
async function announceEnd(
  tx: Queryable,
  { id }: KnownIncident,
  endMs: number,
  newest: MarkedSpan | undefined,
  { apiUrl }: CompositeDeps,
): Promise<void> {
  const incident = await selectIncident(tx, id);
  if (incident === null) return;
  const monitor = await selectMonitor(tx, incident.monitor);
  const isDown = newest?.state === 'down';
  const settings = { apiUrl, runbook: monitor?.definition.runbook ?? null };
  const message = withRelapse(
    restateIncident(incident, endMs, settings),
    isDown ? 'down' : undefined,
  );
  const facts = storedFacts(incident, monitor?.definition ?? null);
  await insertAlertEvents(tx, [{ step: 'resolved', facts, message }]);
  await resetIncidentInState(tx, incident.monitor, monitor?.verdict ?? null);
  await notify(tx, 'hasten', incident.monitor);
}
