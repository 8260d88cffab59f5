/** Converts a stored window to its API resource. */
import { nextOccurrence } from '@trustmonitor/alerting';
import {
  formatTimestamp,
  writtenMaintenance,
  type MaintenanceResource,
} from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import type { StoredWindow } from './maintenance-table.ts';
import {
  selectNewestOccurrences,
  selectStatements,
  selectCountedMonitors,
  type StoredOccurrence,
  type StoredStatement,
} from './occurrences-table.ts';
import { showTeams } from '../../platform/teams/index.ts';

const MAX_SHOWN = 50;

export async function showWindow(
  db: Queryable,
  { definition, owner, claim, leaseUntilMs, createdAtMs }: StoredWindow,
  nowMs: number,
): Promise<MaintenanceResource> {
  const occurrences = await selectNewestOccurrences(db, definition.id, MAX_SHOWN);
  const statements = await selectStatements(db, occurrences);
  const nextMs = nextStart(definition, occurrences, nowMs);
  const running = occurrences.findLast(
    (one) =>
      (one.startsAtMs <= nowMs || one.extends) && one.endsAtMs > Math.max(nowMs, one.startsAtMs),
  );
  const [counted] = (
    await selectCountedMonitors(db, running?.extends ? [running.extends] : [])
  ).values();
  return {
    ...definition,
    owner,
    ...showTeams(claim),
    state: running ? 'running' : nextMs === null ? 'over' : 'planned',
    occurrences: occurrences.map((occurrence) => showOccurrence(occurrence, statements)),
    ...(running && { endsAt: formatTimestamp(running.endsAtMs) }),
    ...(running && leaseUntilMs !== null && { leaseUntil: formatTimestamp(leaseUntilMs) }),
    ...(counted && { countsAsDowntime: counted }),
    nextAt: nextMs === null ? null : formatTimestamp(nextMs),
    createdAt: formatTimestamp(createdAtMs),
    spec: writtenMaintenance(definition),
  };
}

/** A one-off window may have been cancelled; a recurring one continues. */
function nextStart(
  { schedule }: StoredWindow['definition'],
  occurrences: readonly StoredOccurrence[],
  nowMs: number,
): number | null {
  const announced = occurrences.find(
    (one) => one.startsAtMs > nowMs && one.endsAtMs > one.startsAtMs && !one.extends,
  );
  if (announced !== undefined) return announced.startsAtMs;
  return schedule.type === 'cron' ? nextOccurrence(schedule, nowMs) : null;
}

function showOccurrence(
  { id, startsAtMs, endsAtMs, monitors }: StoredOccurrence,
  statements: readonly StoredStatement[],
): MaintenanceResource['occurrences'][number] {
  const own = statements.filter(({ occurrence }) => occurrence === id);
  return {
    id,
    startsAt: formatTimestamp(startsAtMs),
    endsAt: formatTimestamp(endsAtMs),
    announcedAt: formatTimestamp(own[0]?.recordedAtMs ?? startsAtMs),
    monitors: monitors.length,
    statements: own.map(({ digest }) => digest),
  };
}
