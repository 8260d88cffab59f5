/**
 * The life of a warning. Each step commits with its alert event, and `alerts/` does the rest:
 * routes, reminders, silences, maintenance and dependencies.
 *
 *     none -- a monitor reports the problem ------> open       notified
 *     open -- a monitor of its team reports it ---> open
 *     open -- it is reported at a higher stage ---> open       notified again, no longer acknowledged
 *     open -- it is acknowledged -----------------> open       see `alerts/verbs.ts`
 *     open -- no monitor reports it any more -----> resolved   notified
 */
import type { AlertChange } from '@trustmonitor/alerting';
import { cleanText, type Monitor } from '@trustmonitor/protocol';
import { insertAlertEvents, rewordAlerts } from '../../messages/alerts-table.ts';
import { warningFacts } from '../../messages/facts.ts';
import type { AlertMessage } from '../../messages/story.ts';
import { warningMessage } from '../../messages/kinds/warning.ts';
import { newRoundId } from '../../core/rounds/round-id.ts';
import { lock } from '../../platform/store/advisory-locks.ts';
import type { Queryable } from '../../platform/store/database.ts';
import type { WarningDetails } from './kind.ts';
import {
  isStillSeen,
  selectOpenWarning,
  selectSeenWarnings,
  upsertSighting,
  upsertWarnings,
  type StoredWarning,
} from './warnings-table.ts';
import { selectEverSelectable } from '../../platform/teams/index.ts';
import { fromStoredStage, toStoredStage } from './stored-stage.ts';

export interface Report {
  readonly kind: { readonly name: string; readonly route?: 'outage' };
  readonly monitor: Monitor;
  /** All problems of this kind that the monitor has now. */
  readonly problems: readonly WarningDetails[];
  readonly atMs: number;
  /** Why the others are over. */
  readonly resolution?: string | undefined;
  /** For anomalies, which have their own messages, and are reported only when there is news. */
  readonly alert?: { readonly key: string; readonly message: AlertMessage };
}

interface Writing extends Report {
  readonly apiUrl: string;
}

/** Opens, updates and resolves the monitor's warnings of one kind. Repeating a report notifies nobody. */
export async function reportProblems(tx: Queryable, report: Report, apiUrl: string): Promise<void> {
  const { kind, monitor, problems } = report;
  await lock(tx, 'warnings');
  const all = await selectSeenWarnings(tx, [monitor.id]);
  const before = all.filter((warning) => warning.kind === kind.name);
  const subjects = problems.map((problem) => subjectOf(problem, monitor));
  for (const warning of before.filter(({ subject }) => !subjects.includes(subject))) {
    await leave(tx, warning, { ...report, apiUrl });
  }
  for (const problem of problems) {
    const { id } = await raise(tx, problem, { ...report, apiUrl });
    if (!before.some((seen) => seen.id === id)) await upsertSighting(tx, id, monitor.id, true);
  }
}

const subjectOf = ({ subject }: WarningDetails, { id }: Monitor): string =>
  cleanText(subject ?? id);

async function raise(
  tx: Queryable,
  problem: WarningDetails,
  writing: Writing,
): Promise<StoredWarning> {
  const { kind, monitor } = writing;
  const teams = (await selectEverSelectable(tx, [monitor.id]))[0]?.teams ?? [];
  const subject = subjectOf(problem, monitor);
  const known = await selectOpenWarning(tx, { kind: kind.name, subject, teams }, monitor.id);
  const next = planStep(known, problem, { ...writing, teams });
  if (next.step !== null) return step(tx, next.step, next.warning, writing);
  if (next.warning === known) return known;
  // Reminders and held notifications carry the current words.
  await upsertWarnings(tx, [next.warning]);
  await rewordAlerts(tx, [next.warning]);
  return next.warning;
}

/** What a problem makes of its open warning. Without a step, nobody is notified. */
export function planStep(
  known: StoredWarning | null,
  problem: WarningDetails,
  report: Report & Pick<StoredWarning, 'teams'>,
): { step: 'opened' | 'updated' | null; warning: StoredWarning } {
  const words = wordsOf(problem);
  if (known === null)
    return {
      step: 'opened',
      warning: { ...newWarning(problem, report), ...words, teams: report.teams },
    };
  if (words.stage > known.stage || report.alert !== undefined) {
    const severity = problem.isRegionalOutage ? 'critical' : known.severity;
    // An outage that spreads is still the one that was acknowledged.
    const acknowledged = fromStoredStage(known).isRegionalOutage ? known.acknowledged : null;
    return { step: 'updated', warning: { ...known, ...words, severity, acknowledged } };
  }
  return { step: null, warning: words.stage < known.stage ? known : { ...known, ...words } };
}

export function asResolved(
  warning: StoredWarning,
  { atMs, resolution = 'the problem has ended' }: Pick<Report, 'atMs' | 'resolution'>,
): StoredWarning {
  return {
    ...warning,
    resolvedAt: new Date(Math.max(atMs, warning.openedAt.getTime())),
    resolution,
  };
}

/** Targets supply parts of the text, and PostgreSQL refuses some characters. */
function wordsOf({ summary, reason, advice, regions = [], onset, ...staged }: WarningDetails) {
  return {
    summary: cleanText(summary),
    reason: cleanText(reason),
    advice: advice === undefined ? null : cleanText(advice),
    regions,
    stage: toStoredStage(staged),
    ...(onset && { onset }),
  };
}

function newWarning(problem: WarningDetails, { kind, monitor, atMs, alert }: Report) {
  const id = newRoundId(atMs);
  return {
    id,
    kind: kind.name,
    subject: subjectOf(problem, monitor),
    isShared: problem.subject !== undefined,
    alertKey: alert?.key ?? `warning/${id}`,
    severity: problem.isRegionalOutage || kind.route === 'outage' ? 'critical' : 'warning',
    openedAt: new Date(atMs),
    resolvedAt: null,
    resolution: null,
    inbound: null,
    acknowledged: null,
  } as const;
}

async function leave(tx: Queryable, warning: StoredWarning, writing: Writing): Promise<void> {
  await upsertSighting(tx, warning.id, writing.monitor.id, false);
  if (await isStillSeen(tx, warning.id)) return;
  await step(tx, 'resolved', asResolved(warning, writing), writing);
}

/** Stores the warning as it is after the step, with the step's alert event. */
export async function step(
  tx: Queryable,
  name: AlertChange['step'],
  warning: StoredWarning,
  context: Pick<Writing, 'monitor' | 'atMs' | 'apiUrl' | 'alert'>,
): Promise<StoredWarning> {
  await upsertWarnings(tx, [warning]);
  const message = context.alert
    ? { ...context.alert.message, warning: warning.id }
    : warningMessage(name, warning, context);
  const facts = warningFacts(context.monitor, warning);
  await insertAlertEvents(tx, [{ step: name, facts, message }]);
  return warning;
}
