/** Runs the checks of a suite in parallel. */
import { EXIT } from '@trustmonitor/cli-base/exit';
import {
  checkKindOf,
  isTrustMonitorError,
  TrustMonitorError,
  type CheckEvent,
} from '@trustmonitor/protocol';
import { exitCodeOfError, type Outcome } from './outcome.ts';
import { listTargets, type Checker, type PlannedCheck } from './plan.ts';
import { findRedirectError, isRedirected, planPreflight } from './redirected.ts';
import { HostThrottle } from './throttle.ts';

/** The default of a server's limit `checks-per-token`. */
const PARALLEL = 16;

export const notRun = (check: PlannedCheck, error: TrustMonitorError): Outcome => ({
  check,
  events: [],
  verdict: error,
  durationMs: 0,
  screenshots: [],
});

export async function runCheck(
  check: PlannedCheck,
  checker: Checker,
  onEvent?: (event: CheckEvent) => Promise<void>,
): Promise<Outcome> {
  const preflight = planPreflight(check);
  const before = preflight && (await runOnce(preflight, checker));
  if (before !== undefined && isRedirected(before)) return { ...before, check, events: [] };
  return runOnce(check, checker, onEvent);
}

export async function runOnce(
  check: PlannedCheck,
  checker: Checker,
  onEvent?: (event: CheckEvent) => Promise<void>,
): Promise<Outcome> {
  const [events, startedAt]: [CheckEvent[], number] = [[], performance.now()];
  try {
    for await (const event of checker.check(check.body)) {
      const error = event.type === 'check.verdict' ? findRedirectError(check, events) : undefined;
      if (error !== undefined) return notRun(check, error);
      events.push(event);
      await onEvent?.(event);
      if (event.type !== 'check.verdict') continue;
      const durationMs = performance.now() - startedAt;
      return { check, events, verdict: event.verdict, durationMs, screenshots: [] };
    }
  } catch (error) {
    if (!isTrustMonitorError(error)) throw error;
    return notRun(check, error);
  }
  const message = 'the check was interrupted before its verdict';
  const hint = 'the coordinator may have stopped: check `trustmonitor status`';
  return notRun(check, new TrustMonitorError('api.unreachable', message, { hint }));
}

/** An error that is not about one monitor, such as a refused token, would meet all the others too. */
export function findFatalError({ verdict }: Outcome): TrustMonitorError | undefined {
  if (typeof verdict === 'string') return undefined;
  return exitCodeOfError(verdict) === EXIT.usage ? undefined : verdict;
}

/** The outcomes are in the order of the checks. `finish` gets each as it comes, and may add to it. */
export async function runAll(
  checks: readonly PlannedCheck[],
  checker: Checker,
  finish: (outcome: Outcome) => Promise<Outcome>,
): Promise<Outcome[]> {
  const outcomes: Outcome[] = [];
  const hosts = new Map<string, HostThrottle>();
  let fatal: TrustMonitorError | undefined;

  async function work(queue: IteratorObject<[number, PlannedCheck]>): Promise<void> {
    for (const [i, check] of queue) {
      const throttle = hosts.getOrInsertComputed(readHost(check), () => new HostThrottle());
      const outcome = await throttle.run(async () =>
        fatal === undefined ? runCheck(check, checker) : notRun(check, fatal),
      );
      fatal ??= findFatalError(outcome);
      outcomes[i] = await finish(outcome);
    }
  }

  // A region has one browser, and a check that waited for it would lose its time.
  const inBrowser = ([, { body }]: [number, PlannedCheck]): boolean =>
    checkKindOf(body).publishesScreenshots !== undefined;
  const entries = [...checks.entries()];
  const browsed = entries.filter(inBrowser);
  const others = entries.filter((entry) => !inBrowser(entry)).values();
  await Promise.all([
    work(browsed.values()).then(() => work(others)),
    ...Array.from({ length: PARALLEL - 1 }, () => work(others)),
  ]);
  return outcomes;
}

function readHost({ body }: PlannedCheck): string {
  const [target = ''] = listTargets(body);
  return URL.parse(target)?.host ?? target;
}
