/**
 * An incident's news for a pager that has the outage under another key: that of its warning, its notice, or its group's first member. It is written as a
 * step of a warning, because a coordinator of the previous release may be the one that sends it, and would take the key from the incident.
 */
import { readRecordId, type Item } from '@trustmonitor/alerting';
import { describeOwnState, type IncidentMessage } from './kinds/incident.ts';
import { isUnrecordedKey } from './kinds/notice.ts';
import type { WarningMessage } from './kinds/warning.ts';
import { buildStory } from './story.ts';

export function asKnown(
  message: IncidentMessage,
  { knownAs: key, step }: Item,
): IncidentMessage | WarningMessage {
  if (key === undefined) return message;
  const { at, since, monitor, summary, reason, acknowledged, runbook, links, group, others, end } =
    message;
  const isOutage = step !== 'resolved' && step !== 'acknowledged';
  return {
    type: `warning.${step}`,
    at,
    since,
    warning: isUnrecordedKey(key) ? message.incident : readRecordId(key),
    key,
    continuedAs: message.incident,
    kind: 'region',
    severity: buildStory(message).severity,
    monitor,
    // A warning's title adds the reason, which an incident's summary has already.
    summary: isOutage ? `${monitor.name} is ${describeOwnState(message)}` : summary,
    reason,
    advice: null,
    regions: message.regionsDown,
    ...(acknowledged && { acknowledged }),
    ...(group && { group }),
    ...(others && { others }),
    ...(end && { end }),
    ...(message.isSummary && { isSummary: true }),
    runbook,
    links: { warning: links.incident, runbook: links.runbook },
  };
}
