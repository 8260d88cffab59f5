/** Region patterns: a name, or a name with `*` for any run of characters. A leading `!` leaves the matches out. */
import type { EnrolledRegion } from './private.ts';

/** The members of `all` that any of `patterns` names and none leaves out, in order of region name. No `*` names a private region. */
export function matchRegions<T extends Pick<EnrolledRegion, 'region' | 'private'>>(
  patterns: readonly string[],
  all: readonly T[],
): T[] {
  const [named, leftOut] = [dropExclusions(patterns), listExclusions(patterns)];
  const [isNamed, isLeftOut] = [compile(named), compile(leftOut)];
  return all
    .filter((one) => (one.private === true ? named.includes(one.region) : isNamed(one.region)))
    .filter(({ region }) => !isLeftOut(region))
    .toSorted((a, b) => (a.region < b.region ? -1 : 1));
}

/** The patterns that add regions. A list that only leaves some out starts from all. */
export function dropExclusions(patterns: readonly string[]): string[] {
  const adding = patterns.filter((pattern) => !pattern.startsWith('!'));
  return adding.length === 0 && patterns.length > 0 ? ['*'] : adding;
}

/** The patterns that leave regions out, without their `!`. */
export function listExclusions(patterns: readonly string[]): string[] {
  return patterns.flatMap((pattern) => (pattern.startsWith('!') ? [pattern.slice(1)] : []));
}

function compile(patterns: readonly string[]): (region: string) => boolean {
  const tests = patterns.map(
    (pattern) =>
      new RegExp(
        `^${pattern
          .split('*')
          .map((part) => RegExp.escape(part))
          .join('.*')}$`,
      ),
  );
  return (region) => tests.some((test) => test.test(region));
}

/** The patterns with these regions left out. */
export function withoutRegions(patterns: readonly string[], regions: readonly string[]): string[] {
  return [...new Set([...patterns, ...regions.map((region) => `!${region}`)])];
}
