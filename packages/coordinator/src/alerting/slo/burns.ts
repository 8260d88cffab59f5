/** Computes changes of burn rate alerts from their stored state and new measurements. */
import {
  NOT_BURNING,
  endBurnAlert,
  stepBurnAlert,
  type BurnRates,
  type BurnStep,
} from '@trustmonitor/alerting';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import type { StoredBurn } from './slo-alerts-table.ts';
import { slisOf, type Measurement, type Sli } from './measurement.ts';
import type { Objective } from './objectives.ts';
import { ratesOf } from './status.ts';

export interface BurnChange {
  readonly slo: string;
  readonly sli: Sli;
  /** Null if the SLO was deleted. */
  readonly objective: Objective | null;
  /** Empty if it is no longer evaluated. */
  readonly rates: readonly BurnRates[];
  readonly before: StoredBurn | null;
  readonly step: BurnStep;
}

/** Returns the changes, and the open alerts, whose figures always change. `objectives` are the SLOs that were measured; others keep their state. */
export async function burnChanges(
  objectives: readonly Objective[],
  stored: readonly StoredBurn[],
  measurement: Measurement,
): Promise<BurnChange[]> {
  const known = new Map(stored.map((burn) => [`${burn.sli} ${burn.slo}`, burn]));
  const watched = objectives.filter(({ members }) => members.some(({ enabled }) => enabled));
  const stepped = await mapInSlices(watched, (objective) =>
    slisOf(objective.level).map((sli): BurnChange => {
      const { id: slo } = objective;
      const before = known.get(`${sli} ${slo}`) ?? null;
      known.delete(`${sli} ${slo}`);
      const rates = ratesOf(objective, sli, measurement);
      const step = stepBurnAlert(before?.state ?? NOT_BURNING, rates);
      return { slo, sli, objective, rates, before, step };
    }),
  );
  // The rest were deleted or paused, or no longer have this indicator.
  const ended = [...known.values()].map((before): BurnChange => {
    const { slo, sli, state } = before;
    const objective = objectives.find(({ id }) => id === slo) ?? null;
    return { slo, sli, objective, rates: [], before, step: endBurnAlert(state) };
  });
  return [...stepped.flat(), ...ended].filter(isChange);
}

function isChange({ before, step }: BurnChange): boolean {
  const { firing, told, known } = before?.state ?? NOT_BURNING;
  const { state } = step;
  return (
    told !== null ||
    firing.join() !== state.firing.join() ||
    told !== state.told ||
    known !== state.known
  );
}

export function storedAfter(
  { slo, sli, before, step }: BurnChange,
  nowMs: number,
): Omit<StoredBurn, 'causes' | 'figures'> {
  const isNotified = step.state.told !== null;
  return { slo, sli, state: step.state, sinceMs: isNotified ? (before?.sinceMs ?? nowMs) : null };
}
