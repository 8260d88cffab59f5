/**
 * Scales the scenarios: `npm test` runs a few scaled down, and `npm run test:long` runs all in full
 * (`TM_FAULTS=full`). The scale is printed so that the two are not confused.
 */
export const isFull = process.env['TM_FAULTS'] === 'full';

/**
 * A time target. It is enforced in the full run, which has the machine to itself; `npm test` only
 * waits for the condition.
 */
export const promisedMs = (ms: number): number => (isFull ? ms : ms + 180_000);

export interface Scale {
  readonly full: number;
  readonly fast: number;
  /** What is counted: `kills`, `seconds`, ... */
  readonly unit: string;
}

export function scaled(fault: string, { full, fast, unit }: Scale): number {
  const chosen = isFull ? full : fast;
  say(fault, isFull ? `${chosen} ${unit}` : `${chosen} ${unit} of ${full} (TM_FAULTS=full)`);
  return chosen;
}

/** A limit for a test that takes `perUnitMs` for each unit. */
export const limitFor = ({ full, fast }: Scale, perUnitMs: number): number =>
  promisedMs(60_000 + 2 * perUnitMs * (isFull ? full : fast));

/** Prints a measurement, as used in docs/fault-tests.md. */
export function say(fault: string, what: string): void {
  process.stderr.write(`${fault}: ${what}\n`);
}
