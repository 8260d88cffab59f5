/** Scales the scenarios down, except in the soak. The scale is printed so that the two are not confused. */
import { LOSSES, type Loss } from '@trustmonitor/testkit/faults';
import { isLongRun } from '../../support/long-run.ts';

/**
 * A time target. It is enforced in the soak, which has the machine to itself; other runs only
 * wait for the condition.
 */
export const promisedMs = (ms: number): number => (isLongRun ? ms : ms + 180_000);

/** Both ways to lose a link in the soak, or else this one. Each link has a short test of either way. */
export const sampleLoss = (loss: Loss): readonly Loss[] => (isLongRun ? LOSSES : [loss]);

export interface Scale {
  readonly full: number;
  readonly fast: number;
  /** What is counted: `kills`, `seconds`, ... */
  readonly unit: string;
}

export function scaled(fault: string, { full, fast, unit }: Scale): number {
  const chosen = isLongRun ? full : fast;
  say(fault, isLongRun ? `${chosen} ${unit}` : `${chosen} ${unit} of ${full} (npm run soak)`);
  return chosen;
}

/** A limit for a test that takes `perUnitMs` for each unit. */
export const limitFor = ({ full, fast }: Scale, perUnitMs: number): number =>
  (isLongRun ? 60_000 : 600_000) + 2 * perUnitMs * (isLongRun ? full : fast);

/** Prints a measurement. */
export function say(fault: string, what: string): void {
  process.stderr.write(`${fault}: ${what}\n`);
}
