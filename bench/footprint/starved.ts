/** The table of `--starve`: each stack with the CPU time that it needs, and then with half of that. */

/** What a stack did and used in a window. */
interface Window {
  readonly label: string;
  readonly windowMs: number;
  readonly cpuMs: number;
  readonly written: number;
  /** As the sites counted them. */
  readonly probes: number;
  readonly rounds: number;
  readonly undecided: number;
  readonly results: number;
  readonly batches: number;
  readonly incidents: number;
  readonly restarts: number;
}

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;

export const halfOfItsCpu = ({ cpuMs, windowMs }: Window) => ({ cores: cpuMs / windowMs / 2 });

/** A starved stack may check less often, but should cost no more for each check. */
export function tabulateStarved(calm: readonly Window[], starved: readonly Window[]) {
  const columns = [
    ...calm.map((one) => [`${one.label}, calm`, describe(one)] as const),
    ...starved.map((one) => [`${one.label}, starved`, describe(one)] as const),
  ];
  const table: Record<string, Record<string, number>> = {};
  for (const [column, figures] of columns.toSorted(([a], [b]) => a.localeCompare(b))) {
    for (const [what, value] of Object.entries(figures))
      (table[what] ??= {})[column] = Number(value.toFixed(2));
  }
  return table;
}

function describe(window: Window): Record<string, number> {
  const { windowMs, cpuMs, written, probes } = window;
  return {
    'CPU, % of a core': (100 * cpuMs) / windowMs,
    'probes a minute': (probes * MINUTE_MS) / windowMs,
    'batches a minute': (window.batches * MINUTE_MS) / windowMs,
    'GB written a day': (written * DAY_MS) / windowMs / 1e9,
    'ms of CPU for a probe': cpuMs / probes,
    'kB written for a probe': written / probes / 1_000,
    'rounds for a probe': window.rounds / probes,
    'results for a probe': window.results / probes,
    'rounds without a verdict': window.undecided,
    'new incidents': window.incidents,
    'restarted processes': window.restarts,
  };
}
