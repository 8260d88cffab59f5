/**
 * The probe and common clients reach the same verdict, whatever a server says.
 *
 */
// @module-tag scenario
import { isDeepStrictEqual } from 'node:util';
import { expect, test } from 'vitest';
import { isLongRun, SEED } from '../../../../test/support/long-run.ts';
import { type Disagreement, DISAGREEMENTS } from '../support/differential/disagreements.ts';
import type { Comparison } from '../support/differential/generator.ts';
import { GENERATORS } from '../support/differential/generators/index.ts';

const COUNT = isLongRun ? 10_000 : 100;
/** A long run takes longer than a test may by default. */
const TIMEOUT_MS = 600_000 + COUNT * 100;

const asked = new Set<string>();
const needed = new Set<Disagreement>();

test.each(GENERATORS)('$name', { timeout: TIMEOUT_MS }, async ({ compare, share }) => {
  const comparisons = await compare(SEED, Math.ceil(COUNT * share));
  for (const client of comparisons.flatMap(({ theirs }) => Object.keys(theirs))) asked.add(client);
  const wrong = comparisons.flatMap((comparison) =>
    Object.keys(comparison.theirs)
      .filter((client) => !isDeepStrictEqual(comparison.ours, comparison.theirs[client]))
      .filter((client) => !isKnown(client, comparison))
      .map((client) => described(client, comparison)),
  );
  expect(wrong.slice(0, 10), `${wrong.length} disagreements`).toEqual([]);
});

test('every known disagreement still occurs', { tags: 'long' }, () => {
  expect(DISAGREEMENTS.filter((known) => asked.has(known.client) && !needed.has(known))).toEqual(
    [],
  );
});

function isKnown(client: string, { oddities }: Comparison): boolean {
  const known = DISAGREEMENTS.filter(
    (one) =>
      one.client === client &&
      one.oddities.every((part) => oddities.some((name) => name.includes(part))),
  );
  for (const one of known) needed.add(one);
  return known.length > 0;
}

function described(client: string, { oddities, ours, theirs, notes }: Comparison): object {
  return { oddities: oddities.join(', '), ours, [client]: theirs[client], notes };
}
