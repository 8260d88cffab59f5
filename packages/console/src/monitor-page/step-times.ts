/** The timings of each journey step in the latest checks. */
import {
  listShownSteps,
  type Phases,
  type RoundDetail,
  type Step,
  type Vote,
} from '@trustmonitor/protocol';

export interface StepColumn {
  readonly round: string;
  readonly at: string;
  /** Null if the check did not reach this step. */
  readonly outcome: Vote | null;
  readonly phases: Phases | null;
}

export interface StepTimes {
  readonly rows: readonly { readonly name: string; readonly columns: readonly StepColumn[] }[];
  /** The longest step, which sets the scale of all columns. */
  readonly longestUs: number;
}

/** One check per round, oldest first. The latest check with the most steps sets their order. */
export function stepTimes(rounds: readonly RoundDetail[]): StepTimes {
  const checks = rounds
    .toSorted((a, b) => a.closedAt.localeCompare(b.closedAt))
    .flatMap(({ id, closedAt, results }) => {
      const steps = results.map(({ result }) => stepsIn(result)).find(({ length }) => length > 0);
      return steps === undefined ? [] : [{ id, closedAt, steps }];
    });
  const fullest = checks.reduce<readonly Step[]>(
    (max, { steps }) => (steps.length >= max.length ? steps : max),
    [],
  );
  const rows = fullest.map(({ name }) => ({
    name,
    columns: checks.map(({ id, closedAt, steps }): StepColumn => {
      const step = steps.find((one) => one.name === name);
      const { outcome = null, phases = null } = step ?? {};
      return { round: id, at: closedAt, outcome, phases };
    }),
  }));
  const totals = checks.flatMap(({ steps }) => steps.map(({ phases }) => phases.totalUs));
  return { rows, longestUs: Math.max(1, ...totals) };
}

const stepsIn = (result: RoundDetail['results'][number]['result']): readonly Step[] =>
  result.final ? listShownSteps(result) : [];
