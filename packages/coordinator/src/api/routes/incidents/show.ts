/** Converts a stored incident, with its notes and notifications, to its API resource. */
import type { Suppression } from '@trustmonitor/alerting';
import {
  hasNextStep,
  lastNotifiedAt,
  reportReceivers,
  type AlertState,
  type ReceiverReport,
} from '@trustmonitor/alerting/routing';
import {
  isAboutUsers,
  formatTimestamp,
  type IncidentAlert,
  type IncidentDetail,
  type IncidentResource,
  type ProofLinkResource,
  type TimelineEntry,
  type Uuid7,
  type Warning,
} from '@trustmonitor/protocol';
import {
  selectDeliveriesOf,
  type KeyedDelivery,
  type StoredDelivery,
} from '../../../recipients/channels/deliveries-table.ts';
import {
  selectAcks,
  selectIncidentNotes,
  type IncidentNote,
} from '../../../platform/store/incident-notes-table.ts';
import type { StoredIncident } from '../../../platform/store/incidents.ts';
import { selectRecords, type StoredRecord } from '../../../platform/store/records.ts';
import { selectCosignedPlaces, type CosignedPlace } from '../../../platform/store/checkpoints.ts';
import { selectWarnings, type StoredWarnings } from '../../../platform/store/rounds/index.ts';
import { selectProofLink, type ProofLink } from '../../../alerting/incidents/proof-links-table.ts';
import { found } from '../../../platform/runtime/input-errors.ts';
import type { ApiContext } from '../../http/context.ts';
import { showPlace } from '../evidence/show-checkpoint.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { selectAlert } from '../../../messages/alerts-table.ts';
import { roundsOf, predicateOf } from '../../../history/evidence/evidence.ts';
import { selectMonitor } from '../../../platform/store/monitors.ts';
import { usersSentence } from '../../../messages/incident-details.ts';
import { usersFindings } from '../../../alerting/traffic/users.ts';
import { addOutages, type Outage } from '../../../history/timeline/outages.ts';
import { loadGroupMembers } from '../../../alerting/incidents/group-members.ts';
import type { GroupMember } from '../../../platform/store/incident-groups.ts';
import type { Reach } from '../../../platform/teams/index.ts';
import { loadMemberIncidents } from '../../../alerting/incidents/member-incidents.ts';
import { showToolLinks } from './tool-links.ts';

function showIncident(
  incident: StoredIncident & Outage,
  ack: IncidentNote | undefined,
): IncidentResource {
  const { summary, resolvedAtMs, outageMs, unobservedMs, endedAtMs, maintenance } = incident;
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
    beganAt: formatTimestamp(incident.beganAtMs),
    endedAt: endedAtMs === null ? null : formatTimestamp(endedAtMs),
    planned: incident.isPlanned,
    ...(incident.corrections && { corrections: incident.corrections }),
    ...(maintenance && {
      maintenance: {
        window: maintenance.window,
        until: formatTimestamp(maintenance.toMs),
        reason: maintenance.reason,
      },
    }),
    ...(outageMs !== undefined && { outageMs }),
    ...(unobservedMs !== undefined && { unobservedMs }),
    ...(summary.unsigned && { unsigned: summary.unsigned.part }),
    regionsDown: [...summary.regionsDown],
    regions: [...summary.regions],
    ...(summary.unobserved && { unobservedFrom: [...summary.unobserved] }),
    reason: summary.reason,
    cause: summary.explanation?.cause ?? null,
    ...(summary.secondOpinion && { secondOpinion: summary.secondOpinion }),
    acknowledged:
      ack === undefined
        ? null
        : { by: ack.actor, at: ack.at.toISOString(), note: ack.note, ...showUntil(ack.until) },
  };
}

export async function loadIncidents(
  db: Queryable,
  rows: readonly StoredIncident[],
  nowMs: number,
  reach: Reach,
): Promise<IncidentResource[]> {
  const groups = showGroups(
    await loadGroupMembers(
      db,
      rows.map(({ id }) => id),
      reach,
    ),
  );
  const acks = await selectAcks(
    db,
    rows.map(({ id }) => id),
  );
  return (await addOutages(db, rows, nowMs)).map((row) => ({
    ...showIncident(row, acks.get(row.id)),
    ...groups.get(row.id),
  }));
}

function showGroups(all: readonly GroupMember[]): Map<Uuid7, Pick<IncidentResource, 'group'>> {
  const shown = new Map<Uuid7, Pick<IncidentResource, 'group'>>();
  for (const [id, members] of Map.groupBy(all, ({ group }) => group)) {
    const [first, second] = members;
    if (first === undefined || second === undefined) continue;
    const lead = { id: first.incident, monitorName: first.monitorName };
    const group = {
      id,
      lead,
      size: members.length,
      open: members.filter(({ isOpen }) => isOpen).length,
    };
    for (const { incident, reason, place } of members)
      shown.set(incident, { group: { ...group, reason, place } });
  }
  return shown;
}

export async function loadIncident(
  db: Queryable,
  row: StoredIncident,
  nowMs: number,
  reach: Reach,
): Promise<IncidentResource> {
  const [incident = null] = await loadIncidents(db, [row], nowMs, reach);
  return found(incident, `incident ${row.id}`);
}

/** More than any incident has, unless a channel fails for days. */
export const MAX_DELIVERIES_SHOWN = 500;

export async function loadIncidentDetail(
  { database: db, settings, clock }: ApiContext,
  incident: StoredIncident,
  reach: Reach,
): Promise<IncidentDetail> {
  const { id } = incident;
  const shown = await loadIncident(db, incident, clock(), reach);
  const records = (await selectRecords(db, id)).map(withSignedTime);
  const digests = records.map(({ digest }) => digest);
  const places = await selectCosignedPlaces(db, digests);
  const notes = await selectIncidentNotes(db, [id]);
  const alert = await selectAlert(db, id);
  const deliveries = await selectDeliveriesOf(db, [id], MAX_DELIVERIES_SHOWN);
  const warnings = await selectWarnings(db, roundsOf(records));
  const proofLink = await selectProofLink(db, id);
  // The impact on users follows the monitor's current definition.
  const monitor = await selectMonitor(db, incident.monitor);
  const { endedAt } = shown;
  const current = monitor
    ? await usersFindings(
        db,
        monitor.definition,
        Date.parse(shown.beganAt),
        endedAt === null ? null : Date.parse(endedAt),
      )
    : [];
  // What the first message said about users stands only once their requests are no longer retained.
  const stored = incident.summary.explanation?.findings ?? [];
  const findings = [
    ...stored.filter((one) => current.length === 0 || !isAboutUsers(one)),
    ...current,
  ];
  const timeline = [
    ...records.map(recordEntry),
    ...notes.map(noteEntry),
    ...deliveries.map(deliveryEntry),
  ];
  return {
    ...shown,
    records: records.map((record) => showRecord(record, places.get(record.digest))),
    timeline: timeline.toSorted((a, b) => (a.at < b.at ? -1 : a.at > b.at ? 1 : 0)),
    alerts: reportReceivers(alert).map((receiver) => showReceiver(receiver, deliveries)),
    ...showNextStep(alert, clock()),
    findings,
    ...(await loadMemberIncidents(db, incident, reach)),
    warnings: uniqueWarnings(warnings),
    proofLink:
      proofLink === null ? null : showProofLink(incident.id, proofLink, settings.publicUrl),
    ...showToolLinks(incident, monitor?.definition, roundsOf(records.slice(0, 1)).at(-1), {
      settings,
      clock,
    }),
    users: usersSentence(findings),
  };
}

export function showProofLink(
  incident: Uuid7,
  { by, at }: ProofLink,
  publicUrl: string,
): ProofLinkResource {
  return { url: `${publicUrl.replace(/\/$/, '')}/proof/${incident}`, by, at: at.toISOString() };
}

/** Deduplicated: a warning usually repeats in every round. */
function uniqueWarnings(stored: readonly StoredWarnings[]): (Warning & { region: string })[] {
  const unique = new Map<string, Warning & { region: string }>();
  for (const { region, warnings } of stored) {
    for (const { code, detail } of warnings) {
      unique.set(JSON.stringify([region, code, detail]), { region, code, detail });
    }
  }
  return [...unique.values()];
}

const showNextStep = (alert: AlertState | null, nowMs: number) =>
  alert !== null && hasNextStep(alert, nowMs) && { hasNextStep: true };

const showTime = (ms: number | null) => (ms === null ? null : formatTimestamp(ms));

export function showHold({ kind, why, by, who, untilMs, ends }: Suppression) {
  return { kind, why, by, until: showTime(untilMs), ...(who && { who }), ...(ends && { ends }) };
}

type Sent = Omit<KeyedDelivery, 'keys'>;

export function showReceiver(receiver: ReceiverReport, deliveries: readonly Sent[]): IncidentAlert {
  const { channel, firstSentAtMs: firstNotifiedAtMs, hold, lastHold } = receiver;
  const delivery = summarise(deliveries.filter((one) => one.channel === channel));
  return {
    channel,
    firstToldAt: showTime(firstNotifiedAtMs),
    lastToldAt: showTime(lastNotifiedAt(receiver)),
    ...(delivery && (firstNotifiedAtMs !== null || delivery.state !== 'delivered') && { delivery }),
    held: hold && showHold(hold),
    ...(lastHold && firstNotifiedAtMs !== null && { heldBefore: showHold(lastHold) }),
  };
}

function summarise(sent: readonly Sent[]): IncidentAlert['delivery'] {
  const shown = sent.find((one) => one.state !== 'delivered' && one.lastError !== null) ?? sent[0];
  if (shown === undefined) return undefined;
  const { state, attempts, lastError } = shown;
  const arrived = sent.find((one) => one.state === 'delivered')?.endedAt;
  return {
    state,
    attempts,
    lastError: state === 'delivered' ? null : lastError,
    firstDeliveredAt: arrived?.toISOString() ?? null,
  };
}

const withSignedTime = (record: StoredRecord): StoredRecord => ({
  ...record,
  recordedAtMs: Date.parse(predicateOf(record.envelope).recordedAt),
});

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

export const showUntil = (until: IncidentNote['until']) => until && { until: until.toISOString() };

const NOTE_TYPES = {
  ack: 'acknowledged',
  former_ack: 'acknowledged',
  unack: 'unacknowledged',
  note: 'noted',
} as const;

export function noteEntry({ kind, actor, at, note, isPublic, until }: IncidentNote): TimelineEntry {
  const type = NOTE_TYPES[kind];
  return { at: at.toISOString(), type, actor, note, public: isPublic, ...showUntil(until) };
}

export function deliveryEntry(delivery: StoredDelivery): TimelineEntry {
  const { channel, type: message, state, attempts, lastError } = delivery;
  const at = delivery.endedAt ?? delivery.createdAt;
  return { at: at.toISOString(), type: 'notified', channel, message, state, attempts, lastError };
}
