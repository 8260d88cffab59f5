/** The columns of each list as CSV. The API, the command line and the console write the same files. */
import { formatCsvTime as time, type CsvColumns } from './csv.ts';
import { percentOf } from '../values/percent.ts';
import type { ReviewRow } from './alert-review.ts';
import type { AlertResource } from './alerts.ts';
import type { IncidentResource } from './incidents.ts';
import { outageLength } from './outage-length.ts';
import type { PastCheck } from './look-back.ts';
import type { MonitorUptime } from './uptime.ts';

const seconds = (ms: number | undefined): number => Math.round((ms ?? 0) / 1_000);

const millis = (us: number | null | undefined): number | null =>
  typeof us === 'number' ? us / 1_000 : null;

export const CHECKS_CSV: CsvColumns<PastCheck> = {
  'time (UTC)': ({ at }) => time(at),
  region: ({ region }) => region,
  result: ({ result }) => result,
  status: ({ status }) => status,
  address: ({ address }) => address,
  'DNS (ms)': ({ phases }) => millis(phases?.resolveUs),
  'connect (ms)': ({ phases }) => millis(phases?.connectUs),
  'TLS (ms)': ({ phases }) => millis(phases?.tlsUs),
  'first byte (ms)': ({ phases }) => millis(phases?.processingUs),
  'transfer (ms)': ({ phases }) => millis(phases?.transferUs),
  'total (ms)': ({ latencyUs }) => millis(latencyUs),
  reason: ({ reason }) => reason,
  round: ({ round }) => round,
};

export const INCIDENTS_CSV: CsvColumns<IncidentResource> = {
  'began (UTC)': (one) => time(one.beganAt),
  'ended (UTC)': (one) => time(one.endedAt),
  'lasted (s)': (one) => (one.endedAt === null ? null : seconds(outageLength(one, 0))),
  monitor: ({ monitor }) => monitor,
  name: ({ monitorName }) => monitorName,
  state: ({ state }) => state,
  kind: ({ kind, planned }) => (planned === true ? 'maintenance' : kind),
  'marked as': ({ corrections }) => corrections?.at(-1)?.kind,
  regions: ({ regionsDown }) => regionsDown.join(' '),
  reason: ({ reason }) => reason,
  cause: ({ cause }) => cause,
  'acknowledged by': ({ acknowledged }) => acknowledged?.by,
  'acknowledged (UTC)': ({ acknowledged }) => time(acknowledged?.at),
  incident: ({ id }) => id,
};

export const ALERTS_CSV: CsvColumns<AlertResource> = {
  'began (UTC)': ({ since }) => time(since),
  'resolved (UTC)': ({ resolvedAt }) => time(resolvedAt),
  'lasted (s)': ({ since, resolvedAt, outageMs }) =>
    resolvedAt === null ? null : seconds(outageMs ?? Date.parse(resolvedAt) - Date.parse(since)),
  severity: ({ severity }) => severity,
  kind: ({ kind }) => kind,
  title: ({ title }) => title,
  monitor: ({ monitor }) => monitor,
  group: ({ group }) => group,
  reason: ({ reason }) => reason,
  'who knew': ({ whoKnows }) => whoKnows.text,
  'acknowledged (UTC)': ({ acknowledged }) => time(acknowledged?.at),
  alert: ({ id }) => id,
  'marked as': ({ markedAs }) => markedAs,
};

export const UPTIME_CSV: CsvColumns<MonitorUptime> = {
  monitor: ({ monitor }) => monitor,
  name: ({ name }) => name,
  group: ({ group }) => group,
  'uptime (%)': ({ uptime }) => (uptime === null ? null : percentOf(uptime, 4)),
  'down (s)': ({ downMs }) => seconds(downMs),
  'measured (s)': ({ measuredMs }) => seconds(measuredMs),
  'not measured (s)': ({ unmeasuredMs }) => seconds(unmeasuredMs),
  'corrected (s)': ({ correctedMs }) => seconds(correctedMs),
  'state now': ({ state }) => state,
  'latest response time (ms)': ({ latencyUs }) => millis(latencyUs),
};

export const REVIEW_CSV: CsvColumns<ReviewRow> = {
  name: ({ name }) => name,
  kind: ({ kind, isDeleted }) => (isDeleted ? `deleted ${kind}` : kind),
  pages: ({ pages }) => pages,
  'at night': ({ atNight }) => atNight,
  'ended unanswered': ({ unanswered }) => unanswered,
  incidents: ({ incidents }) => incidents,
  'downtime (s)': ({ downMs }) => seconds(downMs),
  'median time to answer (s)': ({ answerMs }) => (answerMs === null ? null : seconds(answerMs)),
  'time zone': ({ timezone }) => timezone,
  id: ({ id }) => id,
  'false alarm pages': ({ falseAlarms }) => falseAlarms,
};
