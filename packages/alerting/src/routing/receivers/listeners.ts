/**
 * A channel with `only` follows the outages of some monitors, as a client does. Its receiver is a `Listener`, which is
 * told once, gets one message for an incident group, and hears the end. But it does not answer for an alert:
 *
 *     no route names it ----------- it has no step, reminder or quiet hours, and is nobody's fallback
 *     it reaches nobody ----------- so it inhibits no page, and starts no escalation (`listResponders`)
 *     nobody stands in for it ----- an acknowledgement, a dependency or a composite that it does not have holds nothing
 *
 * A silence and a maintenance window hold it like all others.
 */
import { isSelected, type Selectable } from '@trustmonitor/protocol';
import type { AlertState } from '../model/alert.ts';
import type { RoutingConfig } from '../model/config.ts';
import type { AlertFacts } from '../model/facts.ts';
import { isOutage } from '../model/kinds.ts';
import { isUnrouted, type Receiver } from '../model/receiver.ts';
import { maySee } from './callees.ts';

export const isLimited = (channel: string, { channels }: RoutingConfig): boolean =>
  channels.get(channel)?.only !== undefined;

/** False for a channel that is not limited. */
export function follows(channel: string, monitor: Selectable | null, config: RoutingConfig) {
  const only = config.channels.get(channel)?.only;
  return only !== undefined && monitor !== null && isSelected(monitor, only);
}

/** The monitor is no longer this limited channel's, so the alert can speak for no other there, nor another for it. */
export const hasLeft = (
  { facts }: AlertState,
  receiver: Receiver,
  config: RoutingConfig,
): boolean =>
  isUnrouted(receiver) &&
  isLimited(receiver.channel, config) &&
  !follows(receiver.channel, facts.monitor, config);

/** A limited channel that got the alert only later must not learn what the monitor was called before. */
export const nameFormerly = ({ formerName }: AlertState, receiver: Receiver | undefined) =>
  !formerName || (receiver?.role === 'listener' && receiver.namedAtMs !== undefined)
    ? {}
    : { formerName };

/** The limited channels that get the alert. One that has the `composite` of a spare is notified of that instead. */
export function listLimited(
  facts: AlertFacts,
  composite: Selectable | null,
  config: RoutingConfig,
): string[] {
  if (facts.source !== undefined || !(isOutage(facts) || facts.kind === 'flapping')) return [];
  return [...config.channels.keys()].filter(
    (channel) =>
      follows(channel, facts.monitor, config) &&
      !follows(channel, composite, config) &&
      maySee(channel, facts, config),
  );
}
