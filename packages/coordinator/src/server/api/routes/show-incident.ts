/** Converts a stored incident, with its notes and notifications, to its API resource. */
import type { AlertState, Track } from '@trustmonitor/alerting';
import {
  formatTimestamp,
  type IncidentAlert,
  type IncidentDetail,
  type IncidentResource,
  type ProofLinkResource,
  type TimelineEntry,
  type Uuid7,
  type Warning,
} from '@trustmonitor/protocol';
import type { StoredDelivery } from './deliveries-table.ts';
import type { IncidentNote } from '../../../alerts/incident-notes-table.ts';
import type { StoredIncident, StoredRecord } from '../../../store/incidents.ts';
import type { CosignedPlace } from '../../../store/log.ts';
import type { StoredWarnings } from '../../../store/results.ts';
import type { ProofLink } from '../../../evidence/proof-links-table.ts';
import { showPlace } from './show-checkpoint.ts';

export function showIncident(
  incident: StoredIncident,
  ack: IncidentNote | undefined,
): IncidentResource {
  const { summary, resolvedAtMs } = incident;
  return {
    id: incident.id,
    monitor: incident.monitor,
    monitorName: summary.monitorName,
    target: summary.target,
    state: resolvedAtMs === null ? 'open' : 'resolved',
    verdict: incident.verdict,
    kind: incident.kind,
    openedAt: formatTimestamp(incident.openedAtMs),
    resolvedAt: resolvedAtMs === null ? null : formatTimestamp(resolvedAtMs),
    regionsDown: [...summary.regionsDown],
    regions: [...summary.regions],
    reason: summary.reason,
    cause: summary.explanation?.cause ?? null,
    acknowledged:
      ack === undefined ? null : { by: ack.actor, at: ack.at.toISOString(), note: ack.note },
  };
}

export interface IncidentParts {
  readonly records: readonly StoredRecord[];
  /** The records' positions in the log, by digest. */
  readonly places: ReadonlyMap<string, CosignedPlace>;
  readonly notes: readonly IncidentNote[];
  readonly deliveries: readonly StoredDelivery[];
  /** Null before it is routed. */
  readonly alert: AlertState | null;
  /** Warnings from the rounds behind the records. */
  readonly warnings: readonly StoredWarnings[];
  /** Null where the proof is not shared. */
  readonly proofLink: ProofLink | null;
  readonly publicUrl: string;
  /** What users' requests say; null where nothing is known. */
  readonly users: string | null;
}

export function showIncidentDetail(incident: StoredIncident, parts: IncidentParts): IncidentDetail {
  const { records, places, notes, deliveries, alert, warnings, users } = parts;
  const { proofLink, publicUrl } = parts;
  const timeline = [
    ...records.map(recordEntry),
    ...notes.map(noteEntry),
    ...deliveries.map(deliveryEntry),
  ];
  return {
    ...showIncident(
      incident,
      notes.find(({ kind }) => kind === 'ack'),
    ),
    records: records.map((record) => showRecord(record, places.get(record.digest))),
    timeline: timeline.toSorted((a, b) => (a.at < b.at ? -1 : a.at > b.at ? 1 : 0)),
    alerts: alert?.tracks.map(showTrack) ?? [],
    findings: [...(incident.summary.explanation?.findings ?? [])],
    warnings: eachOnce(warnings),
    proofLink: proofLink === null ? null : showProofLink(incident.id, proofLink, publicUrl),
    users,
  };
}

/** The link as its recipients open it. */
export function showProofLink(
  incident: Uuid7,
  { by, at }: ProofLink,
  publicUrl: string,
): ProofLinkResource {
  return { url: `${publicUrl.replace(/\/$/, '')}/proof/${incident}`, by, at: at.toISOString() };
}

/** Deduplicated: a warning usually repeats in every round. */
function eachOnce(stored: readonly StoredWarnings[]): (Warning & { region: string })[] {
  const found = new Map<string, Warning & { region: string }>();
  for (const { region, warnings } of stored) {
    for (const { code, detail } of warnings) {
      found.set(JSON.stringify([region, code, detail]), { region, code, detail });
    }
  }
  return [...found.values()];
}

function showTrack({ channel, firstToldAtMs, toldAtMs, held }: Track): IncidentAlert {
  const at = (ms: number | null) => (ms === null ? null : formatTimestamp(ms));
  return {
    channel,
    firstToldAt: at(firstToldAtMs),
    lastToldAt: at(toldAtMs),
    held:
      held === null
        ? null
        : { kind: held.kind, why: held.why, by: held.by, until: at(held.untilMs) },
  };
}

function showRecord(
  { digest, step, recordedAtMs, envelope }: StoredRecord,
  place: CosignedPlace | undefined,
) {
  const log = place === undefined ? null : showPlace(place);
  return { digest, step, recordedAt: formatTimestamp(recordedAtMs), envelope, log };
}

function recordEntry({ digest, step, recordedAtMs }: StoredRecord): TimelineEntry {
  return { at: formatTimestamp(recordedAtMs), type: 'recorded', step, digest };
}

function noteEntry({ kind, actor, at, note, isPublic }: IncidentNote): TimelineEntry {
  const type = kind === 'ack' ? 'acknowledged' : 'noted';
  return { at: at.toISOString(), type, actor, note, public: isPublic };
}

function deliveryEntry(delivery: StoredDelivery): TimelineEntry {
  const { channel, type: message, attempts, lastError, deliveredAt, givenUpAt } = delivery;
  const at = deliveredAt ?? givenUpAt ?? delivery.createdAt;
  const state = deliveredAt !== null ? 'delivered' : givenUpAt !== null ? 'given_up' : 'pending';
  return { at: at.toISOString(), type: 'notified', channel, message, state, attempts, lastError };
}
