/**
 * What an override leaves of the gate's answer about a canary. It waives the state of the service, and that a fix is
 * slower than the others, but not a broken fix.
 */
import { isAboutWatchedChecks, type GateOutcome, type GatePreview } from '@trustmonitor/protocol';
import { TOO_FEW_REQUESTS, isAboutRequests } from '../gate/outcome.ts';

const NAMES_RULE = /^\w+\.\w+: /;
/** As the built-in rules and gate.rego say it, and only of a canary within its limit. */
const SLOWER = /^traffic\.latency: .*(?::|are) slower than the others$/;

const isAboutFix = (reason: string): boolean =>
  isAboutWatchedChecks(reason) || (isAboutRequests(reason) && !SLOWER.test(reason));

/** A policy that cannot be reached names no rule, and is not waived. */
export const waivesForFix = (reason: string): boolean =>
  NAMES_RULE.test(reason) && !isAboutFix(reason);

export function judgeFix(answer: GatePreview): GateOutcome {
  const { outcome, reasons, facts } = answer;
  if (isBroken(answer)) return 'refused';
  // A policy that cannot be reached has not looked at the requests.
  const isJudged = outcome !== 'indeterminate' || reasons.every((one) => NAMES_RULE.test(one));
  if (!isJudged || facts.traffic === undefined) return 'indeterminate';
  const { own, others } = facts.traffic;
  // An outage drives users away, so a fix does not wait for many of them.
  const isWaived = (reason: string): boolean => {
    const served = TOO_FEW_REQUESTS.exec(reason)?.[1];
    if (served === undefined || own.errors > 0) return false;
    return Number(served) > own.requests / 2 || own.requests + others.requests === 0;
  };
  return reasons.filter(isAboutFix).every(isWaived) ? 'allowed' : 'indeterminate';
}

/** An external policy gives only reasons, and those of a refusal include what it could not judge. */
function isBroken({ outcome, rules, reasons }: GatePreview): boolean {
  if (rules.length > 0)
    return rules.some(
      ({ rule, result, detail }) => result === 'failed' && isAboutFix(`${rule}: ${detail}`),
    );
  return (
    outcome === 'refused' &&
    reasons.some((one) => isAboutFix(one) && !one.includes('not enough data'))
  );
}
