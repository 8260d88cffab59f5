/**
 * Flap detection, for monitors, warnings and values alike. Each has its own `FlapRule`, and says what a change is.
 *
 *     stable   -- `threshold` changes within `windowMs` --> flapping
 *     flapping -- no change for `stableForMs` ------------> stable, and counts again
 *
 * The callers store the state under the names that releases gave it, and translate it to a `FlapState`.
 */

export interface FlapRule {
  readonly threshold: number;
  readonly windowMs: number;
  readonly stableForMs: number;
}

interface Timed {
  readonly atMs: number;
}

export interface FlapState<Change extends Timed = Timed> {
  /** Oldest first. */
  readonly changes: readonly Change[];
  readonly isFlapping: boolean;
}

/** Starts flapping if the changes reach the threshold at `atMs`. Keeps only the changes that can still count. */
export function detectFlapping<Change extends Timed>(
  { threshold, windowMs }: FlapRule,
  { changes, isFlapping }: FlapState<Change>,
  atMs: number,
): FlapState<Change> {
  const recent = changes.filter((change) => atMs - change.atMs < windowMs).slice(-threshold);
  return { changes: recent, isFlapping: isFlapping || recent.length === threshold };
}

/** When flapping ends, unless there is another change after `stableSinceMs`. */
export const flappingEndsAt = ({ stableForMs }: FlapRule, stableSinceMs: number): number =>
  stableSinceMs + stableForMs;

/** Ends flapping once the subject has been stable for long enough. Returns the same object otherwise. */
export function settleFlapping<Change extends Timed>(
  rule: FlapRule,
  state: FlapState<Change>,
  { stableSinceMs, atMs }: { readonly stableSinceMs: number; readonly atMs: number },
): FlapState<Change> {
  const isOver = state.isFlapping && atMs >= flappingEndsAt(rule, stableSinceMs);
  return isOver ? { changes: [], isFlapping: false } : state;
}
