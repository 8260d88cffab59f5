/**
 * Exact one-sided tests of whether two groups of requests differ. They are distribution-free, and valid for small
 * samples.
 */

/** `hits` out of `all` requests match. */
export interface Counted {
  readonly hits: number;
  readonly all: number;
}

/** Smaller terms do not affect the sum. */
const NEGLIGIBLE = 1e-12;

/**
 * Fisher's exact test: the probability that `own` has at least this many hits if hits are spread at
 * random over both groups.
 */
export function fisherExact(own: Counted, others: Counted): number {
  if (own.hits * others.all <= others.hits * own.all) return 1;
  const hits = own.hits + others.hits;
  const all = own.all + others.all;
  const first = lnChoose(hits, own.hits) + lnChoose(all - hits, own.all - own.hits);
  // The ratio of consecutive terms.
  const ratio = (k: number): number =>
    ((hits - k) * (own.all - k)) / ((k + 1) * (all - hits - own.all + k + 1));
  const last = Math.min(hits, own.all);
  return tailOf(Math.exp(first - lnChoose(all, own.all)), ratio, own.hits, last);
}

/**
 * The exceedance test (Nelson 1963): the probability that at least this many of `own` are above the
 * `rank`-th largest of `others`, when both are drawn from one distribution.
 */
export function exceedance(
  own: { readonly above: number; readonly all: number },
  others: { readonly rank: number; readonly all: number },
): number {
  const { above, all: n } = own;
  const { rank, all: m } = others;
  if (above * m <= rank * n) return 1;
  const first = lnChoose(above + rank - 1, rank - 1) + lnChoose(n - above + m - rank, m - rank);
  const ratio = (j: number): number => ((j + rank) * (n - j)) / ((j + 1) * (n - j + m - rank));
  return tailOf(Math.exp(first - lnChoose(n + m, n)), ratio, above, n);
}

/** The binomial test: the probability of at least this many hits, given the chance per request. */
export function binomialTail({ hits, all }: Counted, chance: number): number {
  if (hits <= all * chance) return 1;
  const first = lnChoose(all, hits) + hits * Math.log(chance) + (all - hits) * Math.log1p(-chance);
  const odds = chance / (1 - chance);
  const ratio = (k: number): number => ((all - k) / (k + 1)) * odds;
  return tailOf(Math.exp(first), ratio, hits, all);
}

/** Sum of a falling series: callers begin above its highest term. */
function tailOf(first: number, ratio: (k: number) => number, from: number, last: number): number {
  let term = first;
  let sum = first;
  for (let k = from; k < last && term > sum * NEGLIGIBLE; k += 1) {
    term *= ratio(k);
    sum += term;
  }
  return Math.min(1, sum);
}

function lnChoose(n: number, k: number): number {
  return lnFactorial(n) - lnFactorial(k) - lnFactorial(n - k);
}

const SMALL = 32;
const LN_FACTORIALS = Array.from({ length: SMALL }, () => 0);
for (let n = 2; n < SMALL; n += 1) LN_FACTORIALS[n] = (LN_FACTORIALS[n - 1] ?? 0) + Math.log(n);

/** Stirling's series; from 32 on it is exact to the last digits. */
function lnFactorial(n: number): number {
  const known = LN_FACTORIALS[n];
  if (known !== undefined) return known;
  const series = 1 / (12 * n) - 1 / (360 * n ** 3) + 1 / (1_260 * n ** 5);
  return n * Math.log(n) - n + Math.log(2 * Math.PI * n) / 2 + series;
}
