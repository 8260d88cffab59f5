/**
 * Updates an alert that has changed: who is notified from now on, and whether it is still
 * acknowledged.
 */
import { isWorse } from '../severity.ts';
import { tracksNow } from './merge.ts';
import { NOT_NOTIFIED } from './tracks.ts';
import type { Acknowledged, AlertFacts, AlertState, RoutingConfig, Track } from './types.ts';

/** An acknowledgement of the alert at its current severity. */
export function ackOf({ facts }: AlertState, id: number, atMs: number): Acknowledged {
  return { id, atMs, severity: facts.severity };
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
  if (acknowledged === null || !isWorse(facts.severity, known)) return { ...alert, tracks };
  return {
    ...alert,
    acknowledged: null,
    tracks: tracks.map((track) => ({
      ...track,
      knowsAck: false,
      // Immediate channels get the full delay before it escalates.
      ...(track.knows === 'nothing' ? { namedAtMs: atMs } : {}),
    })),
  };
}

/** Resets a track for an alert that fires again before every channel was notified of its end. */
export function resetTrack(track: Track): Track {
  return track.knows === 'over' ? { ...track, ...NOT_NOTIFIED } : track;
}
