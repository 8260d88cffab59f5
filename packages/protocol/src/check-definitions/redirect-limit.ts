/**
 * How a definition spells its limit of redirects.
 *
 * Signed definitions hold `maxRedirects: 5` for the default of 20, and their bytes cannot change. Released agents and
 * verifiers refuse unknown fields, so a definition whose 5 means five says so with a part that they know: it lists
 * `too_many_redirects` among its retried classes, which have no written form. In such a definition every number is
 * literal.
 */
import type { CheckCommon, RetryPolicy } from './common.ts';
import type { Completion } from './kind.ts';

/** As in Chromium, Firefox and Fetch. */
export const DEFAULT_MAX_REDIRECTS = 20;
const STANDS_FOR_DEFAULT = 5;
const MARK = 'too_many_redirects';

interface Request {
  readonly retries: RetryPolicy;
  readonly http: { readonly maxRedirects: number };
}

const isLiteral = ({ classes }: RetryPolicy): boolean => classes.includes(MARK);

/** Marks the definition if one of its requests was written with the ambiguous number. */
export function withLiteralLimits(
  { common, lenient }: Pick<Completion, 'common' | 'lenient'>,
  written: readonly (number | undefined)[],
): CheckCommon {
  const { retries } = common;
  if (!written.includes(STANDS_FOR_DEFAULT) || lenient.includes('redirectLimit')) return common;
  return { ...common, retries: { ...retries, classes: [...retries.classes, MARK] } };
}

/** The number to store for a request that sets no limit. */
export const storedDefaultLimit = ({ retries }: CheckCommon): number =>
  isLiteral(retries) ? DEFAULT_MAX_REDIRECTS : STANDS_FOR_DEFAULT;

/** Null for the default. */
export function writtenLimit({ retries, http: { maxRedirects } }: Request): number | null {
  return maxRedirects === STANDS_FOR_DEFAULT && !isLiteral(retries) ? null : maxRedirects;
}

/** A 5 that was written before it meant five is stored like the default. */
export const mayMeanFive = (request: Request): boolean => writtenLimit(request) === null;

/** How many redirects a request may follow. */
export const redirectLimitOf = (request: Request): number =>
  writtenLimit(request) ?? DEFAULT_MAX_REDIRECTS;
