/** The frame of every probe: runs it under its deadline, evaluates the assertions, and never throws. */
import { decodeAssertion, type CheckDefinition, type Failure } from '@trustmonitor/protocol';
import { judge, judgeWarnLines } from './assertions/evaluate-all.ts';
import { toFailure } from './failure.ts';
import { unlessTurnedAway } from './http/turned-away.ts';
import { warnOfUnsupportedKeys } from './net/browser-keys.ts';
import type { Attempt, ProbeContext } from './probe.ts';
import { warnOfRevocations } from './revocation/revocation.ts';
import { Run } from './run.ts';
import { readValues } from './values/read-values.ts';
import { cluesIn } from './diagnosis/answer.ts';

/** `steps` reads the response, and throws a `ProbeFailure` if there is none. */
export async function attempt(
  check: CheckDefinition,
  context: ProbeContext,
  steps: (run: Run) => Promise<unknown>,
  program?: string,
): Promise<Attempt> {
  const run = new Run(context, check.timeoutMs, program);
  let failure: Failure | null;
  let isAnswered = false;
  try {
    await steps(run);
    run.close();
    isAnswered = true;
    for (const { message } of run.browserFailures) run.warn('server_impaired', message);
    if (run.handshakes.length > 0) await warnOfRevocations(run);
    if (check.type === 'http') warnOfUnsupportedKeys(run);
    const lines = [...check.assertions, ...(context.warn ?? [])].map(decodeAssertion);
    if (lines.some(({ subject }) => subject === 'text')) {
      run.document.wordsOf = (await import('./html/page.ts')).wordsOf;
    }
    failure = judge(check.assertions, run);
    if (failure === null) judgeWarnLines(context.warn ?? [], run);
  } catch (error) {
    failure = toFailure(error);
  } finally {
    run.close();
  }
  const judged = run.report(unlessTurnedAway(failure, run, check.assertions));
  const hasValues = isAnswered && (context.values !== undefined || context.listsFields === true);
  const report = hasValues
    ? { ...judged, values: await readValues(run, check, judged.outcome === 'up') }
    : judged;
  for (const tell of run.onJudged) tell(isFine(report, check));
  const { expiring: findings } = run.answer;
  if (report.outcome === 'up' && findings.length > 0) return { ...report, findings };
  if (context.investigate !== true || report.outcome !== 'down') return report;
  const clues = await cluesIn(run, check);
  return clues.length === 0 ? report : { ...report, clues };
}

function isFine({ outcome, durationMs, warnings }: Attempt, check: CheckDefinition): boolean {
  const isSlow = durationMs > (check.degradedAfterMs ?? Infinity);
  return outcome === 'up' && !isSlow && warnings.every(({ code }) => code !== 'warn_failed');
}
