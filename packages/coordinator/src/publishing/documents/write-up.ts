/** The first draft of a write-up for colleagues, in Markdown. Pure. Unlike a post-mortem's, it has names and internal notes. */
import {
  explainMember,
  formatSpan,
  listGroupChanges,
  listResponses,
  measureGroup,
  outageLength,
  spanOfGroup,
  type IncidentGroupResource,
  type IncidentResource,
  type TimelineEntry,
} from '@trustmonitor/protocol';

const MAX_LISTED = 50;

const DELIVERIES = {
  delivered: 'Notified',
  pending: 'Not delivered yet to',
  given_up: 'Could not notify',
};

export function draftWriteUp(group: IncidentGroupResource, nowMs: number): string {
  const { members, timeline } = group;
  const events = [
    ...listGroupChanges(members).map(({ at, text }) => ({ at, text: escape(text) })),
    ...listResponses(timeline).flatMap((entry) =>
      describeEntry(entry).map((text) => ({ at: entry.at, text })),
    ),
  ].sort((a, b) => a.at.localeCompare(b.at));
  const cause = members[0]?.cause ?? null;
  const sections = [
    '## Summary',
    summarise(group, nowMs),
    '## Affected',
    listMembers(members, nowMs),
    '## Timeline',
    events
      .map(({ at, text }) => `- **${showTime(at)}** ${text.replaceAll('\n', '\n  ')}`)
      .join('\n'),
    '## Cause',
    ...(cause === null ? [] : [escape(cause)]),
    '## What we are changing',
  ];
  return `${sections.join('\n\n')}\n`;
}

function summarise({ members, timeline }: IncidentGroupResource, nowMs: number): string {
  const { beganAt, endedAt } = spanOfGroup(members);
  const since = (atMs: number): string => showLength(atMs - Date.parse(beganAt));
  const { lengthMs, unobservedMs } = measureGroup(members, nowMs);
  const gap = unobservedMs > 0 ? ` (${showLength(unobservedMs)} more not observed)` : '';
  const { monitorName = '', reason = '' } = members[0] ?? {};
  const others = new Set(members.map(({ monitor }) => monitor)).size - 1;
  const [ack] = timeline.flatMap((entry) => (entry.type === 'acknowledged' ? entry : []));
  return [
    `${escape(monitorName)} failed (${escape(reason)})${others > 0 ? `, and ${others} more with it` : ''}.`,
    `The outage began at ${showTime(beganAt)}, and ${endedAt === null ? 'is still open after' : 'lasted'} ${showLength(lengthMs)}${gap}.`,
    ack === undefined
      ? 'Nobody acknowledged it.'
      : `${escape(ack.actor)} acknowledged it after ${since(Date.parse(ack.at))}.`,
  ].join(' ');
}

function listMembers(members: readonly IncidentResource[], nowMs: number): string {
  const names = new Map(members.map(({ monitor, monitorName }) => [monitor, monitorName]));
  const lines = members.slice(0, MAX_LISTED).map((one) => {
    const why = members.length === 1 ? '' : ` (${escape(explainMember(one, names))})`;
    return `- ${escape(one.monitorName)}${why}: ${showLength(outageLength(one, nowMs))} from ${showTime(one.beganAt)}`;
  });
  const more = members.length - lines.length;
  return [...lines, ...(more > 0 ? [`- and ${more} more`] : [])].join('\n');
}

function describeEntry(entry: TimelineEntry): string[] {
  if (entry.type === 'recorded') return [];
  if (entry.type === 'notified') {
    const { state, channel, channelName = channel, message } = entry;
    return [`${DELIVERIES[state]} ${escape(channelName)}: ${message.split('.').at(-1) ?? message}`];
  }
  const noted = entry.public ? 'Status update' : 'Note';
  const what = { acknowledged: 'Acknowledged', unacknowledged: 'Unacknowledged', noted }[
    entry.type
  ];
  // Only a status update is written in Markdown.
  const note = entry.public ? (entry.note ?? '') : escape(entry.note ?? '');
  return [`${what} by ${escape(entry.actor)}${note === '' ? '' : `: ${note}`}`];
}

const showTime = (at: string): string => `${at.slice(0, 10)} ${at.slice(11, 19)} UTC`;
const showLength = (ms: number): string => formatSpan(Math.max(1_000, ms));
const escape = (text: string): string => text.replaceAll(/[\\`*_[\]<>#]/g, '\\$&');
