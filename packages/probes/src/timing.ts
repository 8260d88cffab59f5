/**
 * A time is true, or it is left out. An attempt knows the least and the most that its target took, and what lies
 * between them may be this process's own delay.
 */
import {
  keyExchangeFinding,
  mistimedFinding,
  type Finding,
  type Phases,
} from '@trustmonitor/protocol';
import { emptyPhases } from './observation.ts';
import type { Attempt, Bounds } from './probe.ts';

/** A time is known if its doubt is within either of these. */
const TOLERANCE = { us: 2_000, share: 0.1 };
/** Per result. */
export const MAX_FINDINGS = 16;

export const isKnown = ({ least, most }: Bounds): boolean =>
  most.totalUs - least.totalUs <= Math.max(TOLERANCE.us, TOLERANCE.share * least.totalUs);

/** A known time is never too short. An unknown one is the least, so that our delay makes no target slow. */
export function timesWithin(bounds: Bounds): Pick<Attempt, 'phases' | 'durationMs' | 'bounds'> {
  const phases = isKnown(bounds) ? bounds.most : bounds.least;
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

/** The positions of the attempts whose times are not known. */
export const listMistimed = (steps: readonly (Attempt | null)[]): number[] =>
  steps.flatMap((step, i) => (step === null || isKnown(boundsOf(step)) ? [] : i));

/** An attempt's findings as a result has them: with the mark of a time that is left out. */
export function listFindings(attempt: Attempt): readonly Finding[] | undefined {
  const { mistimedSteps = [] } = attempt;
  const findings = withKeyExchange(attempt);
  const isWhole = !isKnown(boundsOf(attempt));
  if (!isWhole && mistimedSteps.length === 0) return findings;
  // The last finding may name the machine.
  const kept = (findings ?? []).toSpliced(
    MAX_FINDINGS - 2,
    Number(findings?.length === MAX_FINDINGS),
  );
  return [...kept, mistimedFinding(isWhole ? null : mistimedSteps)];
}

/** The findings of a failure are taken for its clues, so only an attempt that is up names its key exchange. */
function withKeyExchange({ outcome, keyExchange, findings }: Attempt): Attempt['findings'] {
  if (outcome !== 'up' || keyExchange === undefined) return findings;
  return [...(findings ?? []), keyExchangeFinding(keyExchange)].slice(0, MAX_FINDINGS);
}
