/**
 * An acknowledgement stops reminders and escalation until it expires or is taken back, or the alert gets
 * worse. The escalation then starts again from its first step.
 */
import type { AlertState, RoutingConfig } from './types.ts';

/** Covers the alert at its current severity, and replaces an earlier one. */
export function acknowledge(alert: AlertState, id: number, atMs: number): AlertState {
  return {
    ...alert,
    acknowledged: { id, atMs, severity: alert.facts.severity },
    tracks: alert.tracks.map((track) => ({ ...track, knowsAck: false, againAtMs: undefined })),
  };
}

export function unacknowledge(alert: AlertState, atMs: number): AlertState {
  const tracks = alert.tracks.map((track) => ({
    ...track,
    knowsAck: false,
    // Immediate channels get the full delay before it escalates.
    ...(track.knows === 'nothing' && { namedAtMs: atMs }),
  }));
  return { ...alert, acknowledged: null, tracks };
}

export function ackEndsAt(alert: AlertState, { ackEndsMs }: RoutingConfig): number | null {
  if (alert.acknowledged === null || alert.over !== null) return null;
  return ackEndsMs?.get(alert.facts.key) ?? null;
}

/** Returns the same object unless its acknowledgement has ended. */
export function expireAck(alert: AlertState, config: RoutingConfig, atMs: number): AlertState {
  if (atMs < (ackEndsAt(alert, config) ?? Infinity)) return alert;
  const routed = alert.tracks.filter(({ isLeft }) => isLeft !== true);
  const firstMs = Math.min(...routed.map(({ afterMs }) => afterMs));
  const tracks = alert.tracks.map((track) =>
    track.knows === 'open' && routed.includes(track)
      ? { ...track, againAtMs: atMs + track.afterMs - firstMs }
      : track,
  );
  return unacknowledge({ ...alert, tracks }, atMs);
}
