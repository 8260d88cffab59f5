/** `--wait`: holds a suite back until its site answers, in the places from which it is checked. */
import { setTimeout as sleep } from 'node:timers/promises';
import { formatDuration, mayRepeat, TrustMonitorError, type Result } from '@trustmonitor/protocol';
import { listProblems, listVotes, readStatus } from './outcome.ts';
import { completeCheck, fetchOnly, listTargets, type Checker, type PlannedCheck } from './plan.ts';
import { isRedirected } from './redirected.ts';
import { runOnce } from './run.ts';

const PAUSE_MS = 1_000;

interface Wait {
  readonly checker: Checker;
  readonly waitMs: number;
  readonly endsAt: number;
  readonly say: (line: string) => void;
}

/** Returns the error for a site that does not come up, or for a run that cannot be made. */
export async function waitForSites(
  checks: readonly PlannedCheck[],
  options: Omit<Wait, 'endsAt'>,
): Promise<TrustMonitorError | null> {
  const wait = { ...options, endsAt: performance.now() + options.waitMs };
  const answering = checks.filter(({ body }) => body.expect !== 'down');
  for (const [site, own] of Map.groupBy(answering, readSite)) {
    const error = await waitForSite(site, own, wait);
    if (error !== null) return error;
  }
  return null;
}

/** Tries the site's checks in turn, so that one broken page does not use up the time. */
async function waitForSite(
  site: string,
  checks: readonly PlannedCheck[],
  { checker, waitMs, endsAt, say }: Wait,
): Promise<TrustMonitorError | null> {
  const tries = listHarmless(site, checks);
  const count = tries.length;
  // The list grows by each try that must be repeated.
  for (const next of tries) {
    const outcome = await runOnce(next, checker);
    // A wildcard host may redirect to production until the preview is deployed.
    if (typeof outcome.verdict !== 'string' && !isRedirected(outcome)) return outcome.verdict;
    const results = listVotes(outcome).map(({ result }) => result);
    if (isWaitOver(results)) return null;
    const seen =
      typeof outcome.verdict === 'string'
        ? (listProblems(outcome)[0] ?? outcome.verdict)
        : outcome.verdict.message;
    if (performance.now() >= endsAt) {
      // A 404 is no fault if the monitor expects it, or would have sent another request.
      const mayBeUp = readStatus(outcome) === 'passed' || !checks.includes(next);
      if (mayBeUp && results.some(({ response }) => response?.status === 404)) return null;
      const message = `${site} did not come up within ${formatDuration(waitMs)} (${seen})`;
      const hint = 'check the deployment, or raise --wait';
      return new TrustMonitorError('preview.unavailable', message, { hint });
    }
    if (tries.length === count) say(`Waiting for ${site} (${seen})`);
    tries.push(next);
    await sleep(PAUSE_MS);
  }
  return null;
}

function readSite({ body }: PlannedCheck): string {
  const [target = ''] = listTargets(body);
  return /^https?:/.test(target) ? (URL.parse(target)?.origin ?? target) : target;
}

/** Checks that change nothing at the site. Without any, the first pages of the others are only fetched. */
function listHarmless(site: string, checks: readonly PlannedCheck[]): PlannedCheck[] {
  const harmless = checks.filter(({ body }) => mayRepeat(completeCheck(body).monitor.check));
  if (harmless.length > 0) return harmless;
  if (!/^https?:/.test(site)) return [...checks];
  return checks.flatMap((one) => {
    const [first = site] = listTargets(one.body);
    return [first, site].map((url) => fetchOnly(one, url));
  });
}

/** A proxy answers 404 for a preview that it does not know yet, and 5xx for one that is starting. */
function isWaitOver(results: readonly Result[]): boolean {
  const voted = results.filter(({ outcome }) => outcome !== 'abstain');
  // No wait ends an agent's refusal of a private address, and the run says what does.
  if (voted.length === 0) return results.some(({ failure }) => failure?.class === 'blocked_target');
  return voted.every(({ outcome, response }) => {
    const status = response?.status ?? null;
    return status === null ? outcome === 'up' : status !== 404 && status < 500;
  });
}
