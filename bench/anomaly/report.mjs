// Output formatting for the latency and shape benchmarks.

export const table = (cells) => console.log(`| ${cells.join(' | ')} |`);

/** The share of `trials` detected, and the median of `delays` in rounds. Sorts `delays`. */
export function seen(delays, trials) {
  const share = `${Math.round((100 * delays.length) / trials)} %`;
  const middle = delays.sort((a, b) => a - b)[Math.floor(delays.length / 2)];
  return middle === undefined ? share : `${share} / ${middle}`;
}
