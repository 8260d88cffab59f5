/** How an incident is named where it stands for its group. */
import type { IncidentResource } from '@trustmonitor/protocol';

type Member = Pick<IncidentResource, 'monitorName' | 'group'>;

/** Null for a group of one. */
export const groupOf = ({ group }: Member) =>
  group !== undefined && group.size > 1 ? group : null;

/** `Gateway and 12 more` */
export function nameGroup(incident: Member): string {
  const group = groupOf(incident);
  if (group === null) return incident.monitorName;
  return `${group.lead.monitorName} and ${(group.size - 1).toLocaleString('en')} more`;
}

export function labelAcknowledge({ group }: Member): string {
  const open = group?.open ?? 1;
  return open > 1 ? `Acknowledge all ${open.toLocaleString('en')}` : 'Acknowledge';
}

export const needsAnswer = ({ state, acknowledged, planned }: IncidentResource): boolean =>
  state === 'open' && acknowledged === null && planned !== true;

/** The same for all members of a group. */
export const groupKey = ({ id, group }: IncidentResource): string =>
  group ? `group ${group.id}` : id;
