/**
 * Updates an open alert's channels after its settings or severity change:
 *
 *     newly routed ----------------------- notified as if the alert had just opened
 *     still routed ----------------------- continues
 *     renamed ---------------------------- continues under the new name
 *     routed for another severity only --- continues, if it was notified
 *     no longer routed ------------------- notified of the end only, if it was notified
 *     deleted ---------------------------- dropped
 */
import { SEVERITIES, isWorse } from '../severity.ts';
import { unacknowledge } from './acknowledgement.ts';
import { channelNow } from './groups.ts';
import { isHandedOver } from './handover.ts';
import { tracksOf, NOT_NOTIFIED } from './tracks.ts';
import type { AlertFacts, RoutingConfig, Track, AlertState } from './types.ts';

export function tracksNow(
  before: readonly Track[],
  facts: AlertFacts,
  config: RoutingConfig,
  atMs: number,
): Track[] {
  const now = tracksOf(facts, config);
  const isNamed = ({ channel }: Track): boolean => now.some((track) => track.channel === channel);
  const newSinceMs = Math.min(atMs, ...firstNotifiedTimes(before, now));
  const renamed = new Set<Track>();
  const merged = now.map((track): Track => {
    const known =
      before.find(({ channel }) => channel === track.channel) ??
      before.find((one) => isSameReceiver(one, track) && !isNamed(one) && !renamed.has(one));
    const next: Track = isHandedOver(track, known, before)
      ? { ...track, isHandedOver: true }
      : track;
    if (known === undefined) return { ...next, namedAtMs: newSinceMs };
    if (known.channel !== track.channel) renamed.add(known);
    const { knows, told, firstToldAtMs, toldAtMs, knowsAck, namedAtMs, againAtMs } = known;
    const named = namedAtMs === undefined ? {} : { namedAtMs };
    return { ...next, knows, told, firstToldAtMs, toldAtMs, knowsAck, againAtMs, ...named };
  });
  const others = before.flatMap((track) => {
    const channel = channelNow(track, config);
    const isPending = track.knows === 'open' && !isNamed(track) && !renamed.has(track);
    return isPending && channel !== null ? [{ ...track, channel }] : [];
  });
  return [...merged, ...others.map((track) => withoutSettings(track, facts, config))];
}

const isSameReceiver = (one: Track, other: Track): boolean =>
  one.receiver !== undefined && one.receiver === other.receiver;

/** For a channel that the alert is no longer routed to. */
function withoutSettings(track: Track, facts: AlertFacts, config: RoutingConfig): Track {
  const isNamedElse = SEVERITIES.some((severity) =>
    tracksOf({ ...facts, severity }, config).some(({ channel }) => channel === track.channel),
  );
  return isNamedElse ? track : { ...track, isLeft: true };
}

/**
 * When the immediate channels were notified under the current rule. The escalation delay counts from
 * then, even if the alert was less severe and had no escalation in between.
 */
function firstNotifiedTimes(before: readonly Track[], now: readonly Track[]): number[] {
  return before.flatMap(({ channel, group, firstToldAtMs }) => {
    const isNamed = now.some(
      (one) => one.afterMs === 0 && one.channel === channel && one.group === group,
    );
    return isNamed && firstToldAtMs !== null ? [firstToldAtMs] : [];
  });
}

/**
 * Routes the alert to the channels for `facts`. The acknowledgement is dropped if the alert is now
 * worse than what was acknowledged.
 */
export function rerouted(
  alert: AlertState,
  facts: AlertFacts,
  config: RoutingConfig,
  atMs: number,
): AlertState {
  const tracks = tracksNow(alert.tracks.map(resetTrack), facts, config, atMs);
  const { acknowledged } = alert;
  const known = acknowledged?.severity ?? alert.facts.severity;
  // A warning is updated only when it gets worse.
  const isWorseNow = facts.kind === 'warning' || isWorse(facts.severity, known);
  if (acknowledged === null || !isWorseNow) return { ...alert, tracks };
  return unacknowledge({ ...alert, tracks }, atMs);
}

/** Resets a track for an alert that fires again before every channel was notified of its end. */
export function resetTrack(track: Track): Track {
  return track.knows === 'over' ? { ...track, ...NOT_NOTIFIED } : track;
}
