/** What a team's channel gets in place of a message that is not its own: a page, but no details. Pure. */
import { type AlertMessage, type Message, buildStory } from './story.ts';
import type { WithheldMessage } from './kinds/withheld.ts';
import type { OtherMembers } from '@trustmonitor/alerting';
import type { Story } from '@trustmonitor/channels';
import type { GroupFields } from './group-words.ts';
import { pagesOf } from './links.ts';
import { fitFindings, GAP } from './kinds/gap.ts';

const STATES: Readonly<Record<Story['alert'], string>> = {
  open: 'needs attention',
  pulse: 'needs attention',
  acknowledge: 'is acknowledged',
  close: 'is resolved',
};

/** `formerName`: what the monitor was called while it was theirs. */
export function withhold(message: Message, apiUrl: string, formerName?: string): WithheldMessage {
  const { alert, severity, keys, at, isQuiet, reopens } = buildStory(message);
  const topic =
    'topic' in message ? message.topic : 'silentRegions' in message && 'monitoring.unknown';
  const whose = formerName
    ? `${formerName} has moved to another team, and its alert`
    : 'An alert of another team';
  const state = alert === 'open' && 'acknowledged' in message ? 'acknowledge' : alert;
  const what =
    topic && topic !== 'outage.unrecorded' ? `A problem of the monitoring (${topic})` : whose;
  return {
    type: 'alert.withheld',
    at,
    summary: `${what} ${STATES[state]}`,
    state: alert,
    severity,
    ...(isQuiet === true && { quiet: true }),
    ...(reopens && { reopens }),
    // Unchanged, so that a pager closes what it opened, whichever of the two messages is withheld.
    keys,
    links: { console: pagesOf(apiUrl).overview },
  };
}

/** Leaves the monitors that the reader may not see out of what a message says about its group. */
export function fitOthers(
  { others, end }: GroupFields,
  sees: (monitor: string) => boolean,
): GroupFields {
  return {
    ...(end && { end: { ...end, monitors: end.monitors.filter(({ first }) => sees(first.id)) } }),
    ...(others && { others: keepSeen(others, sees) }),
  };
}

const keepSeen = (others: OtherMembers, sees: (monitor: string) => boolean): OtherMembers => ({
  ...others,
  monitors: others.monitors.filter(({ id }) => sees(id)),
});

/** Leaves the monitors of other teams out of a notice. */
export function fitNotice(message: AlertMessage, sees: (monitor: string) => boolean): AlertMessage {
  if ('silentRegions' in message) {
    const { reason: _ofAnyMonitor, ...rest } = message;
    const monitors = message.monitors.filter(sees);
    return monitors.length === message.monitors.length ? message : { ...rest, monitors };
  }
  if (message.type === GAP) return fitFindings(message, sees);
  if ('topic' in message && message.outages) {
    const outages = message.outages.map(({ members, ...one }) => ({
      ...one,
      ...(members && { members: keepSeen(members, sees) }),
    }));
    return { ...message, outages };
  }
  if (!('agents' in message)) return message;
  const agents = message.agents.map((one) => ({ ...one, monitors: one.monitors.filter(sees) }));
  return { ...message, agents };
}
