/** The gate's facts: a snapshot of everything known about a service. */
import type { PolicyFacts } from '@trustmonitor/alerting';
import {
  DEFAULT_MIN_WATCH_MS,
  MAX_GATE_MONITORS,
  SERVICE_LABEL,
  formatTimestamp,
  type GateFacts,
  type GateMonitor,
} from '@trustmonitor/protocol';
import { selectHeldFleets } from '../../fleet/brake/brake-table.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectGateView, type GateViewMonitor } from './gate-table.ts';
import { collectChecks } from './checks.ts';
import { measureLatency } from './latency.ts';
import { objectivesOf, type Fleet } from './objectives.ts';
import { tooLarge } from '../../platform/runtime/errors.ts';
import { selectTrafficAlerts } from '../../alerting/traffic/traffic-table.ts';
import { collectRequests, type CollectedRequests, type RequestsQuestion } from './requests.ts';

/** A monitor without a verdict for this many intervals counts as unknown. */
const STALE_INTERVALS = 3;
const STALE_AFTER_MS = 60_000;

/** A live coordinator refreshes its hold regularly; a dead one does not. */
const HELD_NOTED_MS = 60_000;

export interface FactsDeps {
  readonly database: Queryable;
  readonly isLogged: boolean;
  readonly fleet: Fleet;
}

export interface GateQuestion extends RequestsQuestion, Pick<GateFacts, 'version'> {
  /** In a watch: its checks are those since this long ago. */
  readonly checksMs?: number | undefined;
  readonly minTimeMs?: number;
  readonly maxBurnRateMilli?: number;
}

/** What a policy reads besides the signed facts. */
export interface FurtherFacts extends Pick<PolicyFacts, 'checks' | 'burnsUntil'> {
  readonly users: CollectedRequests | null;
  readonly trafficAlerts: readonly string[];
}

/** Throws `input.too_large` if the service has too many monitors. */
export async function collectFacts(
  question: GateQuestion,
  nowMs: number,
  { database, isLogged, fleet }: FactsDeps,
): Promise<FurtherFacts & { readonly facts: GateFacts }> {
  const {
    service,
    stage,
    version,
    checksMs,
    minTimeMs = DEFAULT_MIN_WATCH_MS,
    maxBurnRateMilli,
  } = question;
  const users = await collectRequests(database, question, nowMs);
  const { logSize, monitors } = await selectGateView(
    database,
    SERVICE_LABEL,
    service,
    MAX_GATE_MONITORS + 1,
  );
  if (monitors.length > MAX_GATE_MONITORS) {
    const message = `${service} has more than ${MAX_GATE_MONITORS} monitors`;
    throw tooLarge('/service', message, 'Split it into several services.');
  }
  const watched = monitors.filter(({ enabled }) => enabled);
  const held = await selectHeldFleets(database, new Date(nowMs - HELD_NOTED_MS));
  const { burnsUntil, ...objectives } = await objectivesOf(
    database,
    monitors,
    fleet,
    nowMs,
    maxBurnRateMilli,
  );
  const facts: GateFacts = {
    service,
    stage,
    version,
    at: formatTimestamp(nowMs),
    logSize: isLogged ? logSize : null,
    monitors: watched.map(factOf),
    disabledMonitors: monitors.filter(({ enabled }) => !enabled).map(({ monitor }) => monitor),
    incidents: monitors.flatMap(({ monitor, incident }) => {
      if (incident === null) return [];
      const { id, kind, openedAt } = incident;
      return [{ incident: id, monitor, kind, openedAt: openedAt.toISOString() }];
    }),
    incidentsHeld: held.length > 0,
    latency: await measureLatency(database, watched),
    ...objectives,
    ...(users !== null && { traffic: users.traffic }),
  };
  const ids = watched.map(({ monitor }) => monitor);
  return {
    facts,
    users,
    trafficAlerts: await selectTrafficAlerts(database, ids),
    ...(burnsUntil !== undefined && { burnsUntil }),
    ...(checksMs !== undefined && {
      checks: await collectChecks(database, service, watched, {
        startMs: nowMs - checksMs,
        nowMs,
        minTimeMs,
      }),
    }),
  };
}

function factOf({ monitor, verdict, decidedMsAgo, intervalMs }: GateViewMonitor): GateMonitor {
  return {
    monitor,
    verdict,
    decidedMsAgo: decidedMsAgo === null ? null : Math.max(0, Math.round(decidedMsAgo)),
    staleAfterMs: Math.max(STALE_AFTER_MS, STALE_INTERVALS * intervalMs),
  };
}
