/** Says which monitor a message means, so that staging does not read like production. */
import { writeFullName, type RoutingConfig } from '@trustmonitor/alerting';
import type { Fact } from '@trustmonitor/channels';
import type { NamedMonitor } from '../kind.ts';
import { isInbound } from './inbound.ts';
import { factIf } from '../story-facts.ts';

interface About {
  readonly type: string;
  readonly kind?: string;
  readonly summary: string;
  readonly monitor?: NamedMonitor | string | null;
}

/** A source and an SLO only pose as one. */
export const findMonitor = (message: About): NamedMonitor | null =>
  typeof message.monitor === 'object' && !isInbound(message) && message.kind !== 'burn'
    ? message.monitor
    : null;

/** Adds the monitor's current group, labels, type and qualifier, and its former name unless the message has that. */
export function placeMonitor<T extends About>(
  message: T,
  { subjects }: RoutingConfig,
  formerName?: string,
): T {
  const named = findMonitor(message);
  if (named === null) return message;
  const { monitor, qualifier, type } = subjects.get(named.id) ?? {};
  const { group, labels = {} } = monitor ?? {};
  return {
    ...message,
    monitor: {
      ...named,
      ...(group && { group }),
      ...(Object.keys(labels).length > 0 && { labels }),
      ...(type && { type }),
      ...(qualifier && { qualifier }),
      ...(formerName && formerName !== named.name && { formerName }),
    },
  };
}

/** For people: `API (Staging)`, `Webstore (formerly Shop)`. */
export function qualifyName<T extends About>(message: T): T {
  const monitor = findMonitor(message);
  if (monitor === null) return message;
  const name = writeFullName(monitor);
  if (name === monitor.name) return message;
  const summary = ` ${message.summary} `.replace(` ${monitor.name} `, () => ` ${name} `).trim();
  return { ...message, summary, monitor: { ...monitor, name } };
}

export function placeFacts(message: About): Fact[] {
  const { target, group } = findMonitor(message) ?? {};
  return [...factIf('Target', target === '' ? null : target), ...factIf('Group', group)];
}

export const isPlaceFact = ({ label }: Fact): boolean => label === 'Target' || label === 'Group';
