/** Figures as the explanation of a period writes them. */
import { listed } from '../cause/agreement.ts';

export function formatLatency(us: number): string {
  if (us >= 999_500) return `${(us / 1e6).toFixed(1)} s`;
  return `${us < 9_950 ? Number((us / 1_000).toFixed(1)) : Math.round(us / 1_000)} ms`;
}

/** `6 times slower than usual`, or `40 % slower than usual`. */
export function describeFactor(us: number, usualUs: number): string {
  const factor = us / Math.max(1, usualUs);
  if (factor < 2) return `${Math.round((factor - 1) * 100)} % slower than usual`;
  return `${factor < 10 ? Number(factor.toFixed(1)) : Math.round(factor)} times slower than usual`;
}

const NO_USUAL = 'there are too few earlier checks to know what is usual';

/** For a period in which these of `all` regions have no usual. */
export const describeNoUsual = (regions: readonly string[], all: number): string =>
  regions.length === all ? NO_USUAL : `${NO_USUAL} in ${listed(regions)}`;

export const toSentence = (text: string): string =>
  `${text.charAt(0).toUpperCase()}${text.slice(1).replace(/\.$/, '')}.`;

/** `12 of 120 checks`, `all 12 checks`, `the only check`. */
export function countChecks(count: number, all: number): string {
  if (count < all) return `${count} of ${all} checks`;
  return all === 1 ? 'the only check' : `all ${all} checks`;
}
