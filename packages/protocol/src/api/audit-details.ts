/** What an entry of the change history says beside its action and target: values, and from what to what. */
import type { AuditResource } from './audit.ts';
import { fieldWords, valueWords } from './field-words.ts';
import type { FieldChange } from './plan.ts';
import type { RoleGrant } from './users.ts';

type Detail = AuditResource['detail'];

/** The keys of `detail` that people read, in this order. The others are ids and digests. */
const LABELS = {
  version: 'Version',
  outcome: 'Outcome',
  stage: 'Stage',
  region: 'Region',
  agent: 'Agent',
  agents: 'Agents',
  machine: 'Machine',
  limit: 'Most agents',
  private: 'Private',
  latitude: 'Latitude',
  longitude: 'Longitude',
  scopes: 'Permissions',
  team: 'Team',
  person: 'Person',
  purpose: 'Purpose',
  passkey: 'Passkey',
  channel: 'Channel',
  service: 'Service',
  device: 'Device',
  with: 'With',
  page: 'Status page',
  address: 'Address',
  count: 'Count',
  recipients: 'Recipients',
  monitor: 'Monitor',
  monitors: 'Monitors',
  match: 'Applies to',
  deleteMonitors: 'Monitors deleted',
  impact: 'Impact',
  phase: 'Phase',
  target: 'Target',
  url: 'URL',
  host: 'Host',
  source: 'Source',
  days: 'Days',
  delivered: 'Delivered',
  pagedFor: 'Paged for',
  notifyAtShiftStart: 'Notify at the start of a shift',
  beganAt: 'Began',
  from: 'From',
  to: 'To',
  until: 'Until',
  force: 'Forced',
  reason: 'Reason',
  why: 'Reason',
} as const;

/** These say which thing was created or deleted. Its other fields are in its own history. */
const IDENTIFYING = new Set(['type', 'url', 'target', 'host', 'reason']);

export function listAuditDetails(entry: AuditResource): string[] {
  const { action, detail } = entry;
  const { fields, before, after } = detail;
  if (Array.isArray(fields)) return listFields(fields as FieldChange[], entry);
  if (action === 'user.invited') return [`Roles: ${describeRoles(detail['roles'])}`];
  if (action === 'user.roles_changed')
    return [`Roles: ${describeRoles(before)} → ${describeRoles(after)}`];
  if (action === 'team.moved') return [describeChange('Teams', detail['from'], detail['to'])];
  if (action === 'operator.written') return [describeChange('Name', detail['from'], detail['to'])];
  if (action.endsWith('.owner_changed'))
    return [describeChange('Owner', detail['previousOwner'], detail['owner'])];
  if (isMapping(before) && isMapping(after)) return listDifferences(before, after);
  if (action.startsWith('chat_user.'))
    return [`${show(detail['service'])}: ${show(detail['name'])}`];
  if (action.startsWith('silence.')) return listValues(withoutNamedMonitors(entry));
  const values = listValues(detail);
  if (action !== 'incident.corrected') return values;
  return [`Marked as: ${show(detail['kind']).replace(/[_-]/g, ' ')}`, ...values];
}

/** A silence of a few monitors is named after them, so their ids would only repeat its name. */
function withoutNamedMonitors({ detail, subjectName }: AuditResource): Detail {
  const { match, reason } = detail;
  if (!isMapping(match) || subjectName === undefined || subjectName === reason) return detail;
  const { monitors: _named, ...rest } = match;
  return { ...detail, match: Object.keys(rest).length === 0 ? null : rest };
}

function listFields(fields: readonly FieldChange[], entry: AuditResource): string[] {
  const isEdit = entry.action === 'routing.updated' || (entry.before && entry.after) !== null;
  return fields.flatMap(({ field, before, after, hidden }) => {
    if (!isEdit && !IDENTIFYING.has(field)) return [];
    const label = fieldWords(field);
    if (hidden === true) return isEdit ? `${label}: changed (secret, not shown)` : [];
    if (isEdit) return describeChange(label, before, after, 'not set');
    return `${label}: ${show(after ?? before)}`;
  });
}

function listDifferences(before: Detail, after: Detail): string[] {
  return Object.keys({ ...after, ...before })
    .filter((key) => show(before[key]) !== show(after[key]))
    .map((key) => describeChange(fieldWords(key), before[key], after[key]));
}

function listValues(detail: Detail): string[] {
  return Object.entries(LABELS).flatMap(([key, label]) => {
    const value = detail[key] ?? '';
    const isEmpty = value === '' || (key === 'force' && value === false) || show(value) === 'none';
    return isEmpty ? [] : `${label}: ${show(value)}`;
  });
}

const describeChange = (label: string, before: unknown, after: unknown, absent = 'none'): string =>
  `${label}: ${show(before ?? absent)} → ${show(after ?? absent)}`;

/** A search on the server must find the words that the reader sees, so times are in UTC. */
const show = (value: unknown): string =>
  valueWords(value).replace(/^(\d{4}-\d\d-\d\d)T(\d\d:\d\d):[\d.]+Z$/, '$1 $2 UTC');

function describeRoles(roles: unknown): string {
  const words = (Array.isArray(roles) ? (roles as RoleGrant[]) : []).map(
    ({ role, team }) => fieldWords(role) + (team === undefined ? '' : ` of ${team}`),
  );
  return words.join(', ') || 'none';
}

const isMapping = (value: unknown): value is Detail =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
