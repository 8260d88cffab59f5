/**
 * An attempt knows the least and the most that its target took, and what lies between them may be this process's own
 * delay. Its times are the least, so that our delay makes no target slow, and a finding gives the most.
 */
import {
  describeDelays,
  keyExchangeFinding,
  type Bounds,
  type Finding,
  type Phases,
} from '@trustmonitor/protocol';
import { emptyPhases } from './observation.ts';
import type { Attempt } from './probe.ts';

/** Limits are whole milliseconds. Times that are closer count as one, so that most results need no finding. */
const RESOLUTION_US = 1_000;
/** Per result. */
export const MAX_FINDINGS = 16;

function toResolution({ least, most }: Bounds): Bounds {
  return { least: most.totalUs - least.totalUs < RESOLUTION_US ? most : least, most };
}

export function timesWithin(bounds: Bounds): Pick<Attempt, 'phases' | 'durationMs' | 'bounds'> {
  const phases = toResolution(bounds).least;
  return { phases, durationMs: Math.round(phases.totalUs / 1_000), bounds };
}

export const boundsOf = ({ bounds, phases }: Pick<Attempt, 'bounds' | 'phases'>): Bounds =>
  bounds ?? { least: phases, most: phases };

export function addPhases(a: Phases, b: Partial<Phases>): Phases {
  const sum = { ...a };
  for (const name of PHASE_NAMES) {
    const us = b[name] ?? null;
    if (us !== null) sum[name] = (a[name] ?? 0) + us;
  }
  return sum;
}

const PHASE_NAMES = Object.keys(emptyPhases()) as (keyof Phases)[];

/** Whether the attempt lasted as long as its timeout. */
export const hasUsedTimeout = (attempt: Attempt): boolean =>
  Math.round(boundsOf(attempt).most.totalUs / 1_000) >= attempt.timeoutMs;

/** An attempt's findings as a result has them: with the longest times. */
export function listFindings(attempt: Attempt): readonly Finding[] | undefined {
  const { stepBounds = [] } = attempt;
  const findings = withKeyExchange(attempt);
  const delays = describeDelays([boundsOf(attempt), ...stepBounds].map(toResolution));
  if (delays === null) return findings;
  // The last finding may name the machine.
  const kept = (findings ?? []).toSpliced(
    MAX_FINDINGS - 2,
    Number(findings?.length === MAX_FINDINGS),
  );
  return [...kept, delays];
}

/** The findings of a failure are taken for its clues, so only an attempt that is up names its key exchange. */
function withKeyExchange({ outcome, keyExchange, findings }: Attempt): Attempt['findings'] {
  if (outcome !== 'up' || keyExchange === undefined) return findings;
  return [...(findings ?? []), keyExchangeFinding(keyExchange)].slice(0, MAX_FINDINGS);
}
