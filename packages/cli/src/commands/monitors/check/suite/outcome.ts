/** What became of one monitor's check, and the words for it that the summary and all reports share. */
import { EXIT, type ExitCode } from '@trustmonitor/cli-base/exit';
import {
  listShownSteps,
  type CheckEvent,
  type TrustMonitorError,
  type Verdict,
} from '@trustmonitor/protocol';
import { exitCodeOf } from '../../../../platform/output/report-error.ts';
import { toPlainError } from '../../../../platform/output/plain-error.ts';
import type { PlannedCheck, Suite } from './plan.ts';
import { listIds } from './select.ts';

export type Reported = Extract<CheckEvent, { type: 'check.result' }>;

export interface Outcome {
  readonly check: PlannedCheck;
  readonly events: readonly CheckEvent[];
  /** An error stands in for the verdict of a check that could not be run. */
  readonly verdict: Verdict | TrustMonitorError;
  readonly durationMs: number;
  /** The paths of its saved screenshots. */
  readonly screenshots: readonly string[];
}

export interface SuiteResult {
  readonly outcomes: readonly Outcome[];
  readonly skipped: Suite['skipped'];
  readonly durationMs: number;
}

export type Status = 'passed' | 'failed' | 'inconclusive' | 'not run';

/** A pipeline must not continue if regions disagree or too few responded. */
const STATUSES: Readonly<Record<Verdict, Status>> = {
  up: 'passed',
  degraded: 'passed',
  down: 'failed',
  partial: 'inconclusive',
  unknown: 'inconclusive',
};

export const readStatus = ({ verdict }: Outcome): Status =>
  typeof verdict === 'string' ? STATUSES[verdict] : 'not run';

export const nameVerdict = ({ verdict }: Outcome): string =>
  typeof verdict === 'string' ? verdict : 'not run';

export const listUnpassed = ({ outcomes }: SuiteResult): Outcome[] =>
  outcomes.filter((one) => readStatus(one) !== 'passed');

/** Each region's last attempt. */
export const listVotes = ({ events }: Pick<Outcome, 'events'>): Reported[] =>
  events.filter((event): event is Reported => event.type === 'check.result' && event.vote !== null);

/** 1 is only for a failed check. */
export function exitCodeOfError({ code }: TrustMonitorError): ExitCode {
  const usual = exitCodeOf(code);
  return usual === EXIT.failed ? EXIT.unreachable : usual;
}

export function findExitCode({ outcomes }: SuiteResult): ExitCode {
  const statuses = new Set(outcomes.map(readStatus));
  if (statuses.has('failed')) return EXIT.failed;
  for (const { verdict } of outcomes)
    if (typeof verdict !== 'string') return exitCodeOfError(verdict);
  return statuses.has('inconclusive') ? EXIT.indeterminate : EXIT.ok;
}

/** `eu-west, us-east: expected status < 400, but status was 500`, a line for each distinct problem. */
export function listProblems(outcome: Pick<Outcome, 'events' | 'verdict'>): string[] {
  const { verdict, events } = outcome;
  if (typeof verdict !== 'string') {
    const { message, hint } = toPlainError(verdict);
    return [hint === undefined ? message : `${message}; try: ${hint}`];
  }
  const seen = [
    ...listVotes(outcome).flatMap((one) => describeVote(one).map((text) => ({ ...one, text }))),
    ...events
      .filter((event) => event.type === 'check.silent')
      .map(({ region }) => ({ region, text: 'no answer in time' })),
  ].toSorted((a, b) => a.region.localeCompare(b.region));
  return Array.from(
    Map.groupBy(seen, ({ text }) => text),
    ([text, same]) => `${same.map(({ region }) => region).join(', ')}: ${text}`,
  );
}

function describeVote({ vote, result }: Reported): string[] {
  const { failure, response } = result;
  if (failure === null) {
    const failed = listShownSteps(result).flatMap(({ name, outcome, failure: own }) =>
      outcome === 'down' && own !== null ? [`${name}: ${own.detail}`] : [],
    );
    return vote === 'abstain' ? ['no vote, because its clock is wrong'] : failed;
  }
  // The failure has the first assertion that failed.
  const further = (response?.failedAssertions ?? [])
    .slice(1)
    .map(({ expected, where, actual }) => `expected ${expected}, but ${where} was ${actual}`);
  return [vote === 'abstain' ? `no vote: ${failure.detail}` : failure.detail, ...further];
}

/** What the check opened, as its regions were told. */
export const findTarget = ({ events }: Outcome): string | undefined =>
  events.find((event) => event.type === 'check.started')?.target;

/** `monitors/shop.yaml:12` */
export const formatPlace = ({ place }: PlannedCheck): string | undefined =>
  place === null ? undefined : `${place.file}:${place.line}`;

/** `1 of 2 failed: checkout; 1 passed` */
export function summarize({ outcomes, skipped }: SuiteResult): string {
  const byStatus = Map.groupBy(outcomes, readStatus);
  const statuses: Status[] = ['failed', 'inconclusive', 'not run', 'passed'];
  const parts = statuses
    .filter((status) => byStatus.has(status))
    .map((status, i) => {
      const checks = byStatus.get(status)?.map(({ check }) => check) ?? [];
      const count = `${checks.length}${i === 0 ? ` of ${outcomes.length}` : ''} ${status}`;
      return status === 'passed' ? count : `${count}: ${listIds(checks)}`;
    });
  return [...parts, ...(skipped.length > 0 ? [`${skipped.length} skipped`] : [])].join('; ');
}
