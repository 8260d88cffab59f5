/**
 * The runbooks of built-in alerts: pages in docs/runbooks, served at `/runbooks/NAME.md`. Messages
 * that were sent link to these names, so none may go. Tests check that every message type has one.
 */
import { NOTICE_TOPICS, type NoticeTopic, type Verdict } from '@trustmonitor/protocol';

/**
 * The runbook of each message type. Incidents go by verdict and notices by topic; null if none is
 * needed.
 */
export const RUNBOOK_BY_TYPE = {
  'incident.opened': null,
  'incident.updated': null,
  'incident.resolved': null,
  'incident.escalated': null,
  'incident.reminder': null,
  'incident.acknowledged': null,
  'alerts.grouped': null,
  'monitor.flapping': 'monitor.flapping',
  'monitor.settled': 'monitor.flapping',
  'monitor.anomalous': 'monitor.anomalous',
  'monitor.normal': 'monitor.anomalous',
  'warning.opened': 'warning',
  'warning.updated': 'warning',
  'warning.resolved': 'warning',
  'warning.escalated': 'warning',
  'warning.reminder': 'warning',
  'warning.acknowledged': 'warning',
  'monitoring.failing': null,
  'monitoring.acknowledged': null,
  'monitoring.recovered': null,
  'monitoring.unknown': 'monitoring.unknown',
  'monitoring.restored': 'monitoring.unknown',
  'monitoring.gap': 'monitoring.gap',
  'monitoring.agents_flagged': 'monitoring.agents_flagged',
  'slo.burning': 'slo.burning',
  'slo.recovered': 'slo.burning',
  'slo.exhausted': 'slo.burning',
  'alert.withheld': null,
  'shift.started': null,
  'channel.test': null,
} as const;

const BY_VERDICT = ['incident.down', 'incident.partial', 'incident.degraded'] as const;

/** For floods, bans, the agents' last-resort alert and the Prometheus alert rules. */
const OTHERS = [
  'traffic.flood',
  'server.lost',
  'dora.change_failure_rate',
  'dora.time_to_restore',
  'write.rejected',
] as const;

type OfType = Exclude<(typeof RUNBOOK_BY_TYPE)[keyof typeof RUNBOOK_BY_TYPE], null>;
export type RunbookName = OfType | NoticeTopic | (typeof BY_VERDICT | typeof OTHERS)[number];

export const RUNBOOK_NAMES: readonly RunbookName[] = [
  ...new Set<RunbookName>([
    ...Object.values(RUNBOOK_BY_TYPE).filter((name): name is OfType => name !== null),
    ...NOTICE_TOPICS,
    ...BY_VERDICT,
    ...OTHERS,
  ]),
].toSorted();

/** Alerts with the same first steps share a page, which has a section for each. */
const SHARED_PAGES: Readonly<Record<string, readonly RunbookName[]>> = {
  coordinator: [
    'selfcheck.failing',
    'database.away',
    'broker.away',
    'rounds.overdue',
    'write.rejected',
  ],
  disk: ['disk.filling', 'resource.exhausted', 'backup.failing'],
  dora: ['dora.change_failure_rate', 'dora.time_to_restore'],
  evidence: ['evidence.failing', 'evidence.limit', 'evidence.discarded', 'timestamp.failing'],
  incident: BY_VERDICT,
  monitor: ['warning', 'monitor.flapping', 'monitor.anomalous'],
  outbox: [
    'outbox.growing',
    'outbox.given_up',
    'chat.disconnected',
    'subscribers.failing',
    'report.failing',
  ],
  paging: ['paging.gap', 'oncall.gap'],
  region: ['region.lost', 'region.quarantined', 'quarantine.withheld', 'monitoring.agents_flagged'],
};

/** The file in docs/runbooks that has this runbook. */
export function findRunbookFile(name: RunbookName): string {
  const shared = Object.entries(SHARED_PAGES).find(([, names]) => names.includes(name));
  return `${shared?.[0] ?? name}.md`;
}

/** The runbook for an incident's current or last verdict. */
export function incidentRunbook(verdict: Verdict): RunbookName {
  return BY_VERDICT.find((name) => name === `incident.${verdict}`) ?? 'incident.down';
}

/** What an alert is about. The buttons of its runbook lead there. */
export interface RunbookSubject {
  readonly incident?: string;
  readonly monitor?: string;
}

export function runbookUrl(apiUrl: string, name: RunbookName, about: RunbookSubject = {}): string {
  const query = new URLSearchParams({ ...about }).toString();
  return `${apiUrl}/runbooks/${name}.md${query === '' ? '' : `?${query}`}`;
}

/** The same for all alerts that share a built-in runbook. */
export const withoutSubject = (url: string): string =>
  url.replace(/(\/runbooks\/[\w.]+\.md)\?(?:incident|monitor)=.*$/, '$1');
