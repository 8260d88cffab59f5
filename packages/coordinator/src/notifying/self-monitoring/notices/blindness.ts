/**
 * Being blind is an outage. A monitor whose check is two minutes overdue is assigned to the open notice that explains
 * it, and the router then takes that notice along the routes of the monitor's outage. So one fault stays one alert.
 */
import { isDeepStrictEqual } from 'node:util';
import { isMuted } from '@trustmonitor/alerting';
import { isPush, matchRegions, type EnrolledRegion } from '@trustmonitor/protocol';
import { selectDrains } from '../../../fleet/drains/drains-table.ts';
import { undecidedWithout } from '../../../fleet/drains/rule.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { insertAlertEvents } from '../../../messages/alerts-table.ts';
import {
  selectNoticeAlerts,
  updateBlinded,
  type NoticeAlert,
} from '../../../messages/notice-alerts-table.ts';
import { readRoutingConfig } from '../../routing/config.ts';
import { selectBlind, type BlindMonitor } from './blind-table.ts';
import { keyOf, type FiringNotice } from './notices.ts';
import type { NoticeDeps } from './urgent-notices.ts';

const BLIND_AFTER_MS = 120_000;
/** The time between a fault, or its end, and the next round that is due. */
const SETTLE_MS = 60_000;

type Deps = Pick<NoticeDeps, 'database' | 'keyRings'>;

export class Blindness {
  /** The keys of the alerts that have monitors. */
  #paging: readonly string[] = [];
  #endedAtMs = -Infinity;

  async update(deps: Deps, failing: readonly FiringNotice[], nowMs: number): Promise<void> {
    const { database, keyRings } = deps;
    const causes = failing
      .filter((one) => one.isNotified && mayBlind(one, keyRings.members))
      .map(keyOf);
    if (causes.length + this.#paging.length === 0) return;
    if (this.#paging.some((key) => !causes.includes(key))) this.#endedAtMs = nowMs;
    // After a repair, the monitors that are yet to be checked must not page again under a notice that remains.
    const isSettling = Math.abs(nowMs - this.#endedAtMs) < SETTLE_MS;
    const alerts = await selectNoticeAlerts(database);
    const candidates = [...alerts.filter(isPaging), ...(isSettling ? [] : alerts)].filter(
      ({ facts }) => isPaging({ facts }) || causes.includes(facts.key),
    );
    const blind = candidates.length === 0 ? [] : await findBlind(deps, nowMs);
    const byAlert = Map.groupBy(blind, (one) => findCause(one, candidates, keyRings.members));
    for (const alert of alerts) await assign(database, alert, byAlert.get(alert.facts.key) ?? []);
    this.#paging = [...byAlert.keys()].filter((key) => key !== '');
  }
}

/** A later fault under an old notice is an update of it, which notifies again and ends its acknowledgement. */
async function assign(
  db: Queryable,
  alert: NoticeAlert,
  blind: readonly BlindMonitor[],
): Promise<void> {
  const { event, facts, message } = alert;
  const covers = blind.map(({ id }) => id);
  if (isDeepStrictEqual(covers, facts.covers ?? [])) return;
  if (isPaging(alert) || blind.some((one) => isSameFault(one, alert)))
    return updateBlinded(db, event, covers);
  const counted = { ...message, unchecked: covers.length };
  await insertAlertEvents(db, [{ step: 'updated', facts: { ...facts, covers }, message: counted }]);
}

/** A notice after which the monitor was still checked is about an older fault. */
const isSameFault = ({ dueAtMs, intervalMs }: BlindMonitor, { message }: NoticeAlert): boolean =>
  dueAtMs <= Date.parse(message.at) + intervalMs + SETTLE_MS;

const isPaging = ({ facts }: Pick<NoticeAlert, 'facts'>): boolean =>
  (facts.covers?.length ?? 0) > 0;

/** The keys that the notices of these private regions would have. */
const listSiteKeys = (members: readonly EnrolledRegion[]): string[] =>
  members.flatMap((one) =>
    one.private ? keyOf({ topic: 'region.lost', subject: one.region }) : [],
  );

const mayBlind = (notice: FiringNotice, members: readonly EnrolledRegion[]): boolean =>
  notice.blinds ||
  notice.topic === 'rounds.overdue' ||
  listSiteKeys(members).includes(keyOf(notice));

/** Without those that a person has silenced, planned, or drained of their quorum. */
async function findBlind({ database, keyRings }: Deps, nowMs: number): Promise<BlindMonitor[]> {
  const all = await selectBlind(database, nowMs - BLIND_AFTER_MS);
  if (all.length === 0) return [];
  const config = await readRoutingConfig(database, nowMs);
  const drains = await selectDrains(database);
  const drained = new Set(drains.region.keys());
  for (const [region, voters] of Map.groupBy(
    keyRings.voters.filter((one) => !isPush(one)),
    (one) => one.region,
  ))
    if (voters.every(({ agent }) => drains.agent.has(agent))) drained.add(region);
  const groups = all.map((one) => ({ ...one, monitors: 1, example: one.id }));
  const excused = new Set(
    [...drained]
      .flatMap((region) => undecidedWithout(region, groups, keyRings.members, drained))
      .map(({ example }) => example),
  );
  return all.filter((one) => !excused.has(one.id) && !isMuted(one, config, nowMs));
}

/** The alert's key, or nothing. */
function findCause(
  monitor: BlindMonitor,
  alerts: readonly NoticeAlert[],
  members: readonly EnrolledRegion[],
): string {
  const { regions, isApart } = monitor;
  const sites = listSiteKeys(isApart ? matchRegions(regions, members) : members);
  const fitting = alerts.filter(({ facts }) => sites.includes(facts.key) === isApart);
  const same = fitting.find((one) => isSameFault(monitor, one));
  return (same ?? fitting.at(-1))?.facts.key ?? '';
}
