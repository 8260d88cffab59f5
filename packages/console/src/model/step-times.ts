/** The steps of the latest checks -> a row of columns for each step. */
import type { Phases, RoundDetail, Step, Vote } from '@trustmonitor/protocol';

export interface StepColumn {
  readonly round: string;
  readonly at: string;
  /** Null where the check did not get there. */
  readonly outcome: Vote | null;
  readonly phases: Phases | null;
}

export interface StepTimes {
  readonly rows: readonly { readonly name: string; readonly columns: readonly StepColumn[] }[];
  /** The longest step, which sets the scale of all columns. */
  readonly longestUs: number;
}

/** One check of each round, the oldest first; steps in the order of the newest check that has them all. */
export function stepTimes(rounds: readonly RoundDetail[]): StepTimes {
  const checks = rounds
    .toSorted((a, b) => a.closedAt.localeCompare(b.closedAt))
    .flatMap(({ id, closedAt, results }) => {
      const steps = results.map(({ result }) => stepsIn(result)).find(({ length }) => length > 0);
      return steps === undefined ? [] : [{ id, closedAt, steps }];
    });
  const fullest = checks.reduce<readonly Step[]>(
    (most, { steps }) => (steps.length >= most.length ? steps : most),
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
  result.v === 1 || !result.final ? [] : (result.steps ?? []);
