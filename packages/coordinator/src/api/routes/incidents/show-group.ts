/** Converts an incident group to its API resource. */
import {
  hasNextStep,
  isFiring,
  nextPageAt,
  receiversOf,
  type AlertState,
} from '@trustmonitor/alerting/routing';
import { formatTimestamp, type IncidentGroupResource, type Uuid7 } from '@trustmonitor/protocol';
import { selectDeliveriesOf } from '../../../recipients/channels/deliveries-table.ts';
import { loadGroupMembers } from '../../../alerting/incidents/group-members.ts';
import { selectRoutedAlerts } from '../../../messages/alerts-table.ts';
import { withChannelNames } from '../../../recipients/on-call/people.ts';
import { found } from '../../../platform/runtime/input-errors.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import {
  selectIncidentNotes,
  type IncidentNote,
} from '../../../platform/store/incident-notes-table.ts';
import { selectIncidents } from '../../../platform/store/incidents.ts';
import { OTHER_CHANNEL, type Reach } from '../../../platform/teams/index.ts';
import { redactorFor, redactTimeline } from './limits.ts';
import { deliveryEntry, loadIncidents, MAX_DELIVERIES_SHOWN, noteEntry } from './show.ts';

/** Throws `not_found`. */
export async function loadGroup(
  db: Queryable,
  id: Uuid7,
  nowMs: number,
  reach: Reach,
): Promise<IncidentGroupResource> {
  const members = await loadGroupMembers(db, [id], reach);
  const ids = members.length === 0 ? [id] : members.map(({ incident }) => incident);
  const stored = new Map((await selectIncidents(db, ids)).map((one) => [one.id, one]));
  const incidents = ids.map((one) => found(stored.get(one) ?? null, `incident ${one}`));
  const alerts = [...(await selectRoutedAlerts(db, ids)).values()];
  const paged = alerts.filter((alert) => receiversOf(alert).some(isFiring));
  const timeline = [
    ...withoutRepeats(await selectIncidentNotes(db, ids)).map(noteEntry),
    ...(await selectDeliveriesOf(db, ids, MAX_DELIVERIES_SHOWN)).map(deliveryEntry),
  ].toSorted((a, b) => Date.parse(a.at) - Date.parse(b.at));
  return {
    id: members[0]?.group ?? id,
    members: await loadIncidents(db, incidents.map(await redactorFor(db, reach)), nowMs, reach),
    timeline: await withChannelNames(db, redactTimeline(reach, timeline)),
    next: await showNext(db, alerts, nowMs, reach),
    hasNextStep: (paged.length > 0 ? paged : alerts).some((alert) => hasNextStep(alert, nowMs)),
  };
}

/** One act leaves the same note on each member, and on those that inherit it. */
function withoutRepeats(notes: readonly IncidentNote[]): IncidentNote[] {
  const acts = new Map<string, Set<Uuid7>>();
  return notes.filter(({ incident, kind, actor, note, isPublic }) => {
    const act = JSON.stringify([kind === 'former_ack' ? 'ack' : kind, actor, note, isPublic]);
    const earlier = acts.get(act);
    const isNew = earlier === undefined || earlier.has(incident);
    acts.set(act, (isNew ? new Set<Uuid7>() : earlier).add(incident));
    return isNew;
  });
}

async function showNext(
  db: Queryable,
  alerts: readonly AlertState[],
  nowMs: number,
  reach: Reach,
): Promise<IncidentGroupResource['next']> {
  const pages = alerts
    .filter(({ over, acknowledged }) => over === null && acknowledged === null)
    .flatMap(receiversOf)
    .flatMap((receiver) => {
      const { hold } = receiver;
      const atMs = (hold?.kind === 'escalation' ? hold.untilMs : nextPageAt(receiver)) ?? 0;
      return atMs < nowMs ? [] : { atMs, channel: receiver.channel };
    });
  if (pages.length === 0) return null;
  const firstMs = pages.reduce((ms, { atMs }) => Math.min(ms, atMs), Infinity);
  const names = pages
    .filter(({ atMs }) => atMs === firstMs)
    .map(({ channel }) => (reach.hasChannel(channel) ? channel : OTHER_CHANNEL));
  const channels = [...new Set(names)].map((channel) => ({ channel }));
  return { at: formatTimestamp(firstMs), channels: await withChannelNames(db, channels) };
}
