/** The notice about a private region stands for the monitors that have no quorum without it. */
import { isPush, matchRegions, type EnrolledRegion } from '@trustmonitor/protocol';
import { requiredOf } from '@trustmonitor/quorum';
import { countGroups } from '../../../fleet/drains/rule.ts';
import { HOLD_MS, type Notice } from './notices.ts';
import type { UnknownMonitor } from './unknown-monitors.ts';

export class LostSites {
  /** When each region last had a notice. */
  readonly #lostAtMs = new Map<string, number>();

  note(notices: readonly Notice[], nowMs: number): void {
    for (const { topic, subject } of notices) {
      if (topic === 'region.lost') this.#lostAtMs.set(subject, nowMs);
    }
  }

  /** After a site has returned, this holds until the monitor has been checked again. */
  explains(
    { atSite, lastRoundAtMs }: UnknownMonitor,
    enrolled: readonly EnrolledRegion[],
  ): boolean {
    if (!atSite) return false;
    const members = matchRegions(atSite.regions, enrolled).filter((member) => !isPush(member));
    const wasLost = ({ region }: EnrolledRegion): boolean =>
      lastRoundAtMs <= (this.#lostAtMs.get(region) ?? -Infinity) + HOLD_MS;
    const left = members.filter((one) => one.private !== true || !wasLost(one));
    return left.length < members.length && countGroups(left) < requiredOf(atSite.quorum, members);
  }
}
