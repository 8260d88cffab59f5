/**
 * `addresses: all`: runs the check against each address of the name, reported as one attempt.
 *
 * The attempt is up if any address is. Its steps list the failing ones, which make the round
 * `partial`.
 */
import { type CheckDefinition, failureWords, type Step } from '@trustmonitor/protocol';
import { excerpt, toFailure } from './failure.ts';
import { resolveTarget } from './net/resolve.ts';
import type { Attempt, ProbeContext } from './probe.ts';
import { Run } from './run.ts';

const MAX_DETAIL = 500;
const LOCAL_FAILURES: ReadonlySet<string> = new Set([
  'job_late',
  'job_expired',
  'agent_overloaded',
  'internal_error',
]);

/** `runOne` applies the retry policy; its last attempt is the result for an address. */
export async function checkEachAddress(
  check: CheckDefinition,
  context: ProbeContext,
  runOne: (context: ProbeContext) => Promise<Attempt[]>,
): Promise<Attempt> {
  const run = new Run(context, check.timeoutMs);
  const beganAt = performance.now();
  const host = hostOf(check);
  let addresses: readonly string[];
  try {
    const { known, later } = await resolveTarget(run, host, familyOf(check));
    addresses = [...known, ...((await later) ?? [])];
  } catch (error) {
    return run.report(toFailure(error));
  } finally {
    run.close();
  }
  const { resolveUs } = run.phases;
  const each = await Promise.all(
    addresses.map(async (address) => {
      const attempts = await runOne({ ...context, beganAt, pinned: { host, address } });
      return { address, attempt: attempts.at(-1) };
    }),
  );
  const parts = each.flatMap(({ address, attempt }) =>
    attempt === undefined ? [] : [{ address, attempt }],
  );
  return combine(parts, run.report(null), resolveUs);
}

interface Part {
  readonly address: string;
  readonly attempt: Attempt;
}

/** Reports the slowest address that is up. Down only if every address that could be checked is. */
function combine(parts: readonly Part[], lookup: Attempt, resolveUs: number | null): Attempt {
  const by = (outcome: Attempt['outcome']): Part[] =>
    parts
      .filter(({ attempt }) => attempt.outcome === outcome)
      .toSorted((a, b) => b.attempt.durationMs - a.attempt.durationMs);
  const [up, down, abstaining] = [by('up'), by('down'), by('abstain')];
  // An address that this agent had no time or resources for may be the one that serves users.
  const unjudged = abstaining.find(({ attempt }) =>
    LOCAL_FAILURES.has(attempt.failure?.class ?? ''),
  );
  const main = up[0] ?? unjudged ?? down[0] ?? abstaining[0];
  if (main === undefined) return lookup;
  const { attempt } = main;
  const failed = attempt.outcome === 'down' ? down : [];
  return {
    ...attempt,
    startedAtMs: lookup.startedAtMs,
    timeoutMs: lookup.timeoutMs,
    phases: { ...attempt.phases, resolveUs },
    failure:
      attempt.failure === null || failed.length < 2
        ? attempt.failure
        : {
            ...attempt.failure,
            detail: excerpt(
              `each of ${failed.length} addresses fails: ${listed(failed)}`,
              MAX_DETAIL,
            ),
          },
    response: attempt.response && {
      ...attempt.response,
      addresses: [...(lookup.response?.addresses ?? [])],
    },
    warnings: [...lookup.warnings, ...attempt.warnings].slice(0, 16),
    steps: parts.map(stepOf),
  };
}

function listed(parts: readonly Part[]): string {
  return parts
    .map(({ address, attempt }) => `${address}: ${failureWords(attempt.failure?.class ?? '')}`)
    .join('; ');
}

function stepOf({ address, attempt }: Part): Step {
  const { outcome, timeoutMs, phases, response, failure } = attempt;
  return { name: address, outcome, timeoutMs, phases, status: response?.status ?? null, failure };
}

function hostOf(check: CheckDefinition): string {
  if ('host' in check) return check.host;
  return 'url' in check ? new URL(check.url).hostname.replace(/^\[(.*)\]$/, '$1') : '';
}

function familyOf(check: CheckDefinition): 'any' | 'ipv4' | 'ipv6' {
  const block: { readonly ipFamily?: 'any' | 'ipv4' | 'ipv6' } =
    check.type === 'heartbeat'
      ? {}
      : ((check as unknown as Record<string, object>)[check.type] ?? {});
  return block.ipFamily ?? 'any';
}
