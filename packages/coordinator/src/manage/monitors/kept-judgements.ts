/** A stored monitor keeps a judgement off until its input names it under `strict`. */
import {
  JUDGEMENTS,
  JUDGEMENT_NAMES,
  MAX_OFFERED_NAMED,
  findChoice,
  isStrictAbout,
  isTrustMonitorError,
  monitorIdOf,
  writeChoices,
  type Judged,
  type Monitor,
  type MonitorDefaults,
  type MonitorInput,
  type Offer,
  type PlanInput,
} from '@trustmonitor/protocol';
import { partsOf } from '../../platform/runtime/parts.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectLenient } from '../../platform/store/revisions.ts';

/** Returns the input with those judgements made explicit. */
export function keepJudgements(
  input: MonitorInput,
  { lenient = [] }: Judged = {},
  defaults: MonitorDefaults = {},
): MonitorInput {
  const { strict } = input;
  const kept = lenient.filter((name) => findChoice(name, strict, defaults.strict) === undefined);
  if (kept.length === 0 || strict === true) return input;
  return { ...input, strict: { ...strict, ...writeChoices(kept, false) } };
}

/** The same for every monitor of a file. */
export async function withKeptJudgements(db: Queryable, plan: PlanInput): Promise<PlanInput> {
  const monitors: MonitorInput[] = [];
  for (const part of partsOf(plan.monitors)) {
    const ids = part.map(readId);
    const stored = new Map((await selectLenient(db, ids)).map((one) => [one.id, one]));
    monitors.push(
      ...part.map((input, i) => keepJudgements(input, stored.get(ids[i] ?? ''), plan.defaults)),
    );
  }
  return { ...plan, monitors };
}

/** Empty for an invalid input, which is reported later, with the file's other errors. */
function readId(input: MonitorInput): string {
  try {
    return monitorIdOf(input);
  } catch (error) {
    if (isTrustMonitorError(error)) return '';
    throw error;
  }
}

/** What is off although the file does not say so. `completed` are its monitors, in their order. */
export function listOffers(
  { monitors, defaults }: PlanInput,
  completed: readonly Monitor[],
): Offer[] {
  return JUDGEMENT_NAMES.flatMap((judgement) => {
    const undecided = completed.filter(
      (monitor, i) =>
        !isStrictAbout(monitor, judgement) &&
        findChoice(judgement, monitors[i]?.strict, defaults?.strict) === undefined,
    );
    if (undecided.length === 0) return [];
    return {
      judgement,
      meaning: JUDGEMENTS[judgement].on,
      count: undecided.length,
      monitors: undecided.slice(0, MAX_OFFERED_NAMED).map(({ id }) => id),
    };
  });
}
