/**
 * Detects anomalies in the shape of a monitor's responses: the shape has long been stable, and most
 * regions see a different one for several rounds. The baseline is per monitor, not per region: regions
 * may see different shapes (a CDN adds its headers), and all of those are usual. `agreement.ts` decides
 * when regions agree.
 *
 *     odd   -- the regions do not agree that it lasts -----> strange   (learnt when it came three times
 *                                                                     with ten minutes without it
 *                                                                     between, or after an hour)
 *     odd   -- they agree: an anomaly --------------------> held
 *     held  -- answers have a usual form again -----------> forgotten
 *     held  -- for an hour -------------------------------> usual
 */
import {
  NO_AGREEMENT,
  agree,
  remembered,
  reopenedRun,
  type Agreement,
  type AgreementRules,
  type Level,
  type Voter,
} from '../baseline/agreement.ts';
import { ACCEPTED_AFTER_MS, learnForm, noteStrange, readForm, type Facets } from './facets.ts';
import type { Form } from './form.ts';

export interface FormSample {
  readonly region: string;
  readonly form: Form;
}

export interface ShapeState extends Agreement {
  readonly facets: Facets;
  readonly regions: ReadonlyMap<string, SeenForm>;
  /** What was odd since the run of rounds began, while nothing is anomalous. */
  readonly suspect: Form;
  /** While anomalous: when that began. */
  readonly beganMs: number | null;
}

interface SeenForm {
  /** Whether any facet was steady enough to judge it. */
  readonly isJudged: boolean;
  /** Null if it was not judged, or has not reported since a restart. */
  readonly level: Level | null;
  readonly odd: Form;
  readonly lastRound: number;
}

export interface ShapeStep {
  readonly state: ShapeState;
  /** `accepted`: ended because the new shape has become the baseline. */
  readonly change: 'began' | 'ended' | 'accepted' | null;
}

const USUAL: Form = {};

export const UNKNOWN_SHAPE: ShapeState = {
  ...NO_AGREEMENT,
  facets: {},
  regions: new Map(),
  suspect: USUAL,
  beganMs: null,
};

/** An anomaly that has begun and not ended, and the regions that are asked. */
export interface OpenShapeAnomaly {
  readonly beganAtMs: number;
  readonly regions: ReadonlySet<string>;
}

/** Restores the stored state. For an ongoing anomaly, each region's view is unknown until it reports. */
export function restoredShape(
  facets: Facets,
  open: OpenShapeAnomaly | null,
  rules: AgreementRules,
): ShapeState {
  if (open === null) return { ...UNKNOWN_SHAPE, facets };
  const { beganAtMs, regions } = open;
  const { rounds } = UNKNOWN_SHAPE;
  const unreported: SeenForm = { isJudged: true, level: null, odd: USUAL, lastRound: rounds };
  return {
    ...UNKNOWN_SHAPE,
    facets,
    beganMs: beganAtMs,
    isAnomalous: true,
    regions: new Map([...regions].map((region) => [region, unreported])),
    run: reopenedRun(beganAtMs, rounds, regions.size, rules),
  };
}

/** Rounds must be in time order. Those without a response change nothing. */
export function observeForms(
  before: ShapeState,
  atMs: number,
  samples: readonly FormSample[],
  rules: AgreementRules,
): ShapeStep {
  if (samples.length === 0) return { state: before, change: null };
  const rounds = before.rounds + 1;
  const regions = remembered(before.regions, rounds);
  let { facets, suspect } = before;
  for (const { region, form } of samples) {
    const read = readForm(facets, form, atMs);
    facets = isAccepted(before, atMs) ? learnForm(read.facets, read.odd, atMs) : read.facets;
    const { odd, isJudged } = read;
    const isOdd = Object.keys(odd).length > 0;
    if (isOdd) suspect = { ...suspect, ...odd };
    const level = isOdd ? 'outlier' : isJudged ? 'usual' : null;
    regions.set(region, { isJudged, level, odd, lastRound: rounds });
  }
  const { isAnomalous, run, outlierShare, beganMs } = before;
  // A hot path: listing the fields is faster than spreading them.
  const observed = { isAnomalous, run, rounds, outlierShare, facets, regions, suspect, beganMs };
  const { state, change } = agree(observed, [...regions.values()].map(voterOf), atMs, rules);
  if (change === 'began') return { state: { ...state, beganMs: atMs }, change };
  if (change === 'ended') {
    const over = { ...state, beganMs: null, suspect: USUAL };
    return { state: over, change: isAccepted(before, atMs) ? 'accepted' : 'ended' };
  }
  return { state: state.isAnomalous ? state : settled(state, atMs), change };
}

/** No run is in progress, so odd values are not an anomaly. */
function settled(state: ShapeState, atMs: number): ShapeState {
  if (state.run !== null || Object.keys(state.suspect).length === 0) return state;
  return { ...state, facets: noteStrange(state.facets, state.suspect, atMs), suspect: USUAL };
}

function isAccepted({ beganMs }: ShapeState, atMs: number): boolean {
  return beganMs !== null && atMs - beganMs >= ACCEPTED_AFTER_MS;
}

const voterOf = ({ isJudged: hasBaseline, level, lastRound }: SeenForm): Voter => ({
  hasBaseline,
  level,
  lastRound,
});

/** The regions that see another form, and what is odd about it. */
export function oddFormsOf({ regions }: ShapeState): { region: string; odd: Form }[] {
  return [...regions].flatMap(([region, { level, odd }]) =>
    level === 'outlier' ? [{ region, odd }] : [],
  );
}
