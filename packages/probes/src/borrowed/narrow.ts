/**
 * The frame of a probe with a narrow view. It judges what it sees by the agent's own code, and abstains on the rest,
 * so that it never says the opposite of an agent in its place.
 */
import {
  formatAssertion,
  type Assertion,
  type CheckDefinition,
  type Failure,
  type OwnView,
} from '@trustmonitor/protocol';
import { judge } from '../assertions/evaluate-all.ts';
import { ProbeFailure, toFailure } from '../failure.ts';
import { unlessTurnedAway } from '../http/turned-away.ts';
import { emptyPhases } from '../observation.ts';
import type { Attempt, ProbeContext } from '../probe.ts';
import { Run } from '../run.ts';
import { DENIALS, requireOrigin } from './cached.ts';

export interface Sight {
  /** Whether the run has what the assertion needs. */
  sees(assertion: Assertion): boolean;
  /** The part of the check that was not run, which rules out `up`. */
  readonly missed?: string | undefined;
}

/** Failures that only an agent's stricter reading of certificates and answers may find. */
const SUBTLE = /^(?:tls_|protocol_error$|body_too_large$)/;

export const cannotTell = (why: string): ProbeFailure => new ProbeFailure('unsupported', why);

export async function probeNarrowly(
  check: CheckDefinition,
  context: ProbeContext,
  own: OwnView,
  look: (run: Run) => Promise<Sight>,
): Promise<Attempt> {
  const run = new Run(context, check.timeoutMs);
  let failure: Failure | null;
  try {
    const sight = await look(run);
    run.close();
    const unseen = check.assertions.filter((assertion) => !sight.sees(assertion));
    failure = judge(check.assertions, run, unseen);
    if (failure === null) {
      requireWholeView(sight, unseen, own);
      requireOrigin((name) => run.answer.headers.get(name), own);
    } else requireNoDenial(run.answer.status, own);
  } catch (error) {
    failure = toFailure(error);
  } finally {
    run.close();
  }
  return run.report(unlessTurnedAway(failure, run, check.assertions));
}

function requireWholeView({ missed }: Sight, [unseen]: readonly Assertion[], own: OwnView): void {
  if (missed !== undefined) throw cannotTell(`it cannot see ${missed}`);
  if (unseen !== undefined) throw cannotTell(`it cannot judge ${formatAssertion(unseen)}`);
  if (SUBTLE.test(own.failure ?? '')) {
    throw cannotTell(`it got an answer, but might not notice ${own.failure}`);
  }
}

function requireNoDenial(status: number | null, own: OwnView): void {
  if (status === null || status === own.status || !DENIALS.has(status)) return;
  throw cannotTell(`HTTP ${status} may be meant for this place only`);
}

/** Throws for a field outside `known`, so that a setting that is added later is never ignored. */
export function requireOnly(settings: object, known: readonly string[], under: string): void {
  const other = Object.keys(settings).find((name) => !known.includes(name));
  if (other !== undefined) throw cannotTell(`it cannot apply \`${under}${other}\``);
}

/** The fields of a definition that every narrow probe knows. */
export function requirePlainCheck(check: CheckDefinition): void {
  const common = ['type', 'timeoutMs', 'assertions', 'degradedAfterMs', 'retries'];
  requireOnly(check, [...common, 'url', 'host', 'port', check.type], '');
}

/** An attempt that was never begun. */
export function abstained(why: string): Attempt {
  return {
    startedAtMs: Date.now(),
    durationMs: 0,
    phases: emptyPhases(),
    outcome: 'abstain',
    failure: toFailure(cannotTell(why)),
    response: null,
    warnings: [],
    timeoutMs: 0,
  };
}
