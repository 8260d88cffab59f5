/**
 * Ends what a member of an incident group had from its peers, once those have recovered or are no longer observed:
 * an inherited acknowledgement, and the deduplication of a page that never mentioned it. If the whole fault has ended, the
 * member outlasts it instead: see `incident-groups.ts`.
 */
import { findReceiver, type AlertState } from '../model/alert.ts';
import type { RoutingConfig } from '../model/config.ts';
import { isLimited } from '../receivers/listeners.ts';
import { hadMessage, wasTold } from '../told/told.ts';
import { areStrangers, isOpen, type IncidentGroups } from './incident-groups.ts';
import { isObserved } from './observed.ts';
import { pageAgain, undoDeduplication } from './regroup.ts';

/** Returns the open members, and when to ask again. */
export function endLapsedPeers(
  wave: readonly AlertState[],
  {
    groups,
    config,
    atMs,
  }: { readonly groups: IncidentGroups; readonly config: RoutingConfig; readonly atMs: number },
): { alerts: AlertState[]; timersMs: Set<number> } {
  const timersMs = new Set<number>();
  const hasLapsed = (alert: AlertState, all: readonly AlertState[]): boolean => {
    const peers = all.filter((peer) => !areStrangers(peer, alert, config));
    if (peers.some((peer) => isOpen(peer) && isObserved(peer, alert, atMs))) return false;
    const endsMs = peers.flatMap(({ over, recoveredAtMs }) => over?.atMs ?? recoveredAtMs ?? []);
    const dueMs = Math.max(...endsMs) + groups.settleMs(alert);
    if (dueMs > atMs) timersMs.add(dueMs);
    return dueMs <= atMs;
  };
  const known = wave.filter(({ acknowledged }) => acknowledged && !acknowledged.isInherited);
  const paged = new Map<string, AlertState[]>();
  const isUnheard = (alert: AlertState, channel: string): boolean => {
    if (wasTold(findReceiver(alert, channel))) return false;
    const peers =
      paged.get(channel) ?? wave.filter((one) => hadMessage(findReceiver(one, channel)));
    paged.set(channel, peers);
    return hasLapsed(alert, peers);
  };
  const alerts = wave
    .filter((alert) => isOpen(alert) && groups.faultEndedAt(alert) === null)
    .map((member) => {
      const isOwed = (channel: string) =>
        member.acknowledged === null || isLimited(channel, config);
      const alert = undoDeduplication(member, atMs, (one) => isOwed(one) && isUnheard(member, one));
      if (alert.acknowledged === null) return alert;
      const { by, isInherited, isOfComposite, isOfSpare } = alert.acknowledged;
      if (!isInherited || isOfComposite || isOfSpare) return alert;
      const theirs = known.filter(({ acknowledged }) => acknowledged?.by === by);
      return hasLapsed(alert, theirs) ? pageAgain(alert, atMs) : alert;
    });
  return { alerts, timersMs };
}
