/** What one counted vote tells the pacer about its monitor and its server. */
import { uuid7Time, type Result } from '@trustmonitor/protocol';
import { hasAvoided } from './endpoint.ts';
import { hasOpenRefusal, type PacedMonitor } from './paced-monitor.ts';
import type { Server } from './server.ts';

/** What a rate limit and a failing server may both answer. */
const AMBIGUOUS_STATUS = 503;

export const isRefused = ({ failure }: Result): boolean => failure?.class === 'rate_limited';

/** True if it explains a refusal, which may change the server's rate. */
export function learn(monitor: PacedMonitor, server: Server, vote: Result, nowMs: number): boolean {
  server.noteAnswer(monitor.id);
  if (vote.outcome === 'up') return notePass(monitor, server, vote, nowMs);
  if (isRefused(vote) && monitor.round === 'crowded')
    monitor.refusal = {
      ...server.noteRefusal(uuid7Time(vote.round), nowMs),
      address: vote.response?.address,
    };
  else if (isRefused(vote) || vote.outcome === 'down') noteFailure(monitor, server, vote, nowMs);
  return false;
}

function notePass(monitor: PacedMonitor, server: Server, vote: Result, nowMs: number): boolean {
  const { id, refusal, blip } = monitor;
  const openedAtMs = uuid7Time(vote.round);
  monitor.failingSinceMs = null;
  server.notePass(openedAtMs);
  // A site that fails for one region only is not erratic.
  if (blip?.region === vote.region) {
    monitor.blip = null;
    server.noteBlip(id, blip.atMs, nowMs);
  }
  if (refusal === null || openedAtMs <= refusal.openedAtMs) return false;
  const isOpen = hasOpenRefusal(monitor) && !hasAvoided(vote, refusal.address);
  if (isOpen) server.explainRefusals(id, refusal.wasAtRate, nowMs);
  monitor.refusal = null;
  return isOpen;
}

/** A check has failed, or was refused although its round was not crowded. */
function noteFailure(monitor: PacedMonitor, server: Server, vote: Result, nowMs: number): void {
  const { failures } = server;
  const { id, round, hasIncident, followedSilence } = monitor;
  const openedAtMs = uuid7Time(vote.round);
  // The other regions' checks follow it closely.
  monitor.followedSilence = false;
  if (round === 'alone') {
    monitor.round = 'plain';
    monitor.failsAlone = !failures.hasFailedAlone(nowMs);
    if (!hasIncident) failures.noteFailedAlone(vote.outcome === 'down', nowMs);
  }
  // After a 429, the refusal stays open: a limit for each minute needs longer than a silence.
  if (vote.outcome !== 'down') return;
  server.noteDown();
  monitor.failingSinceMs ??= monitor.refusal?.openedAtMs ?? openedAtMs;
  monitor.refusal = null;
  // A monitor that is known to be down says nothing about the others of its server.
  if (hasIncident) return;
  failures.noteFailure(id, monitor.failingSinceMs, openedAtMs);
  if (followedSilence && vote.response?.status === AMBIGUOUS_STATUS)
    monitor.blip ??= { region: vote.region, atMs: openedAtMs };
}
