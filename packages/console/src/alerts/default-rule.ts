/** Whether the routing reaches a shared channel. */
import {
  ALL_CHANNELS,
  channelsOf,
  parseRecipient,
  type Channel,
  type RoutingInput,
} from '@trustmonitor/protocol';

/** An account for people's own SMS and calls has no recipient. */
const isShared = (channel: Channel): boolean =>
  channel.only === undefined && (channel.type !== 'twilio' || channel.to !== undefined);

export function isUnrouted(channel: Channel, spec: RoutingInput): boolean {
  const names = channelsOf(spec).map(({ channel: name }) => name);
  const isNamed = names.includes(channel.id) || names.includes(ALL_CHANNELS);
  return isShared(channel) && spec.notify !== undefined && !isNamed;
}

/**
 * Up to 0.11.0, the rotation form wrote the channels of that day where it now writes `channels:all`. This replaces such a
 * list. Null unless the rule names a rotation and every channel, so that it is for no choice among them.
 */
export function withAllChannels(
  spec: RoutingInput,
  channels: readonly Channel[],
): RoutingInput | null {
  const { notify = [], escalate = [] } = spec;
  const names = new Set([...notify, ...escalate.flatMap((step) => step.notify)]);
  const others = notify.filter((name) => parseRecipient(name).kind !== 'channel');
  const isList =
    others.length > 0 &&
    others.every((name) => parseRecipient(name).kind === 'rotation') &&
    channels.filter(isShared).every(({ id }) => names.has(id));
  return isList ? { ...spec, notify: [ALL_CHANNELS, ...others] } : null;
}
