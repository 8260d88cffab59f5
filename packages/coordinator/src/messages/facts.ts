/** Builds the router's facts for an incident, a warning or a burning budget. */
import { severityOf, type AlertFacts, type OwnRoute, type Severity } from '@trustmonitor/alerting';
import type {
  AnomalyKind,
  Monitor,
  Selectable,
  Uuid7,
  Verdict,
  WarningName,
} from '@trustmonitor/protocol';
import type { StoredIncident } from '../platform/store/incidents.ts';
import { UNOBSERVED } from './regions.ts';

/** An upper bound for the duration of a round. */
const ROUND_MS = 5_000;

/** The router's name for each step of an incident. */
export const ALERT_STEPS = { open: 'opened', update: 'updated', resolve: 'resolved' } as const;

export function incidentFacts(
  monitor: Monitor,
  incident: {
    readonly id: Uuid7;
    readonly verdict: Verdict;
    readonly regionsDown: readonly string[];
    readonly regionalOutage?: true;
    readonly signs?: AlertFacts['signs'];
    readonly unobservedFrom?: readonly string[];
    readonly passedAtMs?: number | undefined;
  },
  /** Those that confirmed this step. */
  rounds: readonly { readonly closedAt: number }[] = [],
): AlertFacts {
  return {
    key: incident.id,
    kind: 'incident',
    severity: incident.regionalOutage ? 'critical' : severityOf(incident.verdict),
    verdict: incident.verdict,
    regionsDown: incident.regionsDown,
    ...(rounds[0] && { failedAtMs: rounds[0].closedAt }),
    signs: incident.signs,
    ...(incident.unobservedFrom && { isUnobserved: true }),
    passedAtMs: incident.passedAtMs,
    ...factsOfMonitor(monitor),
  };
}

/** Anomalies of probe responses and of users' requests. */
type Unusual = AnomalyKind | 'traffic' | 'flood' | 'ban' | 'source';

export const anomalyKey = (kind: Unusual, monitor: string): string => `anomaly/${kind}/${monitor}`;

/** The kinds of warning that an outage causes. Floods and bans are news: they may be its cause. */
const SYMPTOMS = new Set<string>(['slow', 'intermittent', 'latency', 'shape', 'traffic'] satisfies (
  | WarningName
  | Unusual
)[]);
/** Caches warm up, and the failed requests leave the warnings' windows. */
const AFTERMATH_MS = 600_000;

/** Held like an incident, including by dependencies, which may be its cause. */
export function warningFacts(
  monitor: Monitor,
  warning: {
    readonly kind: string;
    readonly alertKey: string;
    readonly severity: Severity;
    readonly isShared: boolean;
    readonly stage?: number;
    readonly regions?: readonly string[];
    readonly onset?: Pick<AlertFacts, 'signs' | 'failedAtMs' | 'passedAtMs'>;
    readonly resolution?: string | null;
  },
): AlertFacts {
  const { alertKey: key, severity, isShared, stage = 0, regions = [] } = warning;
  // Anomalies notify only on request, and routes that were written for them name their channels.
  // A source that cannot be read harms no user, and a canary's may be gone after each rollout.
  const pagesBy =
    key.startsWith('anomaly/') && !key.startsWith('anomaly/source/')
      ? 'any-route'
      : 'warning-route';
  return {
    key,
    kind: 'warning',
    severity,
    verdict: null,
    // At stage 0, a region is turned away or has a bad link, which says nothing about the target.
    regionsDown: warning.kind === 'region' && stage > 0 ? regions : [],
    ...factsOfMonitor(monitor),
    ...warning.onset,
    ...(warning.kind === 'unconfirmed' && { isUnconfirmed: true }),
    ...(warning.resolution?.startsWith(UNOBSERVED) && { isUnobserved: true }),
    ...(isShared && { subject: key, about: [monitor.id] }),
    ...(severity === 'warning' && { pagesBy }),
    ...(SYMPTOMS.has(warning.kind) && { lookbackMs: AFTERMATH_MS + settleMsOf(monitor) }),
  };
}

export const burnKey = (slo: string, sli: string): string => `slo/${slo}/${sli}`;

export const budgetKey = (slo: string, sli: string): string => `${burnKey(slo, sli)}/exhausted`;

export interface Burning {
  readonly slo: string;
  readonly sli: string;
  readonly severity: Severity;
  /** Its monitor, or `commonOf` its monitors; null if the SLO was deleted. */
  readonly monitor: Selectable | null;
  /** The monitors that spend the budget. The alert is muted if all of them are. */
  readonly about: readonly string[];
  /** All monitors of an SLO of several. */
  readonly covers?: readonly string[];
  /** How long the burn rate stays high after the cause has ended. */
  readonly settleMs: number;
  readonly alerts: readonly StoredRoute[] | null;
}

export function burnFacts({ slo, sli, alerts, ...facts }: Burning): AlertFacts {
  return {
    key: burnKey(slo, sli),
    kind: 'slo',
    subject: `slo/${slo}`,
    verdict: null,
    regionsDown: [],
    dependsOn: [],
    alerts: ownRoutes(alerts),
    ...facts,
  };
}

/**
 * The teams, group and labels that several monitors share, for matching routes, silences and maintenance. A
 * selector that matches each by those also matches this.
 */
export function commonOf(id: string, all: readonly Selectable[]): Selectable {
  const [first] = all;
  const isCommon = (name: string, value: string): boolean =>
    all.every(({ labels }) => labels[name] === value);
  return {
    id,
    teams: (first?.teams ?? []).filter((team) =>
      all.every(({ teams = [] }) => teams.includes(team)),
    ),
    group: all.every(({ group }) => group === first?.group) ? (first?.group ?? null) : null,
    labels: Object.fromEntries(
      Object.entries(first?.labels ?? {}).filter(([name, value]) => isCommon(name, value)),
    ),
  };
}

function factsOfMonitor(
  monitor: Monitor,
): Pick<AlertFacts, 'monitor' | 'dependsOn' | 'settleMs' | 'alerts'> {
  const { id, name, group, labels, alerts, dependsOn } = monitor;
  return {
    monitor: { id, name, group, labels },
    dependsOn: dependsOn ?? [],
    settleMs: settleMsOf(monitor),
    alerts: ownRoutes(alerts),
  };
}

/** How long a recovery takes to be seen. */
export function settleMsOf({
  intervalMs,
  policy,
}: Pick<Monitor, 'intervalMs'> & {
  readonly policy: Pick<Monitor['policy'], 'recoverRounds'>;
}): number {
  return policy.recoverRounds * intervalMs + ROUND_MS;
}

type StoredRoute = Pick<OwnRoute, 'notify' | 'onResolve'> & Partial<OwnRoute>;

/** Older definitions have no delays or reminders. */
export function ownRoutes(alerts: readonly StoredRoute[] | null): OwnRoute[] | null {
  if (alerts === null) return null;
  return alerts.map(({ notify, onResolve, afterMs = 0, remindEveryMs = null }) => {
    return { notify, onResolve, afterMs, remindEveryMs };
  });
}

/** The facts for a user's action on an incident. `monitor` is null if it was deleted. */
export function storedFacts(incident: StoredIncident, monitor: Monitor | null): AlertFacts {
  const { id, verdict, summary } = incident;
  const { regionsDown } = summary;
  if (monitor !== null) return incidentFacts(monitor, { id, verdict, regionsDown });
  return {
    key: id,
    kind: 'incident',
    monitor: null,
    severity: severityOf(verdict),
    verdict,
    regionsDown,
    dependsOn: [],
    settleMs: 0,
    alerts: null,
  };
}
