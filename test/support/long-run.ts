/** True in `npm run soak`. For the size of a test; one that runs only there has the tag `long`. */
export const isLongRun = process.env['TM_LONG'] === '1';

/** Always 1 in the gate, and new in each pass of the soak. */
export const SEED = Number(process.env['TM_SEED'] ?? 1);

/** `count` seeds from `SEED` on, and those with which the soak has `found` a fault. */
export const listSeeds = (count: number, found: readonly number[] = []): number[] => [
  ...Array.from({ length: count }, (_, i) => SEED + i),
  ...found,
];

/** For variants of one scenario: all of them in the soak, or else the first `count`. */
export const sampleFirst = <T>(variants: readonly T[], count = 1): readonly T[] =>
  isLongRun ? variants : variants.slice(0, count);
