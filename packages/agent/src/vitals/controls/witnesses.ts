/** A few servers or names of the agent's monitors that have answered, and so can serve as controls for the others. */

const KEPT = 8;
const ASKED = 3;
/** One that was left out for this long, while others answered, may no longer be monitored. */
const STALE_AFTER_MS = 3_600_000;

export class Witnesses<T> {
  readonly #kept: Record<string, T>;
  readonly #onChange: () => void;
  readonly #seen = new Map<string, { answeredAt: number; isFailing: boolean }>();

  /** Changes `kept` in place. */
  constructor(kept: Record<string, T>, onChange: () => void) {
    this.#kept = kept;
    this.#onChange = onChange;
    for (const key of Object.keys(kept))
      this.#seen.set(key, { answeredAt: performance.now(), isFailing: false });
  }

  /** `describe` is called only if there is room, and gives null for one that cannot be asked. */
  noteAnswer(key: string, describe: () => T | null): void {
    const now = performance.now();
    const isNew = !this.#seen.has(key);
    for (const [other, { answeredAt, isFailing }] of this.#seen) {
      const mustGiveWay = isNew && isFailing && this.#seen.size >= KEPT;
      if (other !== key && (mustGiveWay || now - answeredAt > STALE_AFTER_MS)) this.#forget(other);
    }
    if (isNew) {
      const value = this.#seen.size < KEPT ? describe() : null;
      if (value === null) return;
      this.#kept[key] = value;
      this.#onChange();
    }
    this.#seen.set(key, { answeredAt: now, isFailing: false });
  }

  noteFailure(key: string): void {
    const seen = this.#seen.get(key);
    if (seen !== undefined) seen.isFailing = true;
  }

  /** Those that answered last. One whose own check fails is asked only if all do. */
  choose(count = ASKED): [key: string, value: T][] {
    const all = [...this.#seen].toSorted(([, a], [, b]) => b.answeredAt - a.answeredAt);
    const healthy = all.filter(([, { isFailing }]) => !isFailing);
    return (healthy.length > 0 ? healthy : all)
      .slice(0, count)
      .map(([key]) => [key, this.#kept[key] as T]);
  }

  #forget(key: string): void {
    this.#seen.delete(key);
    Reflect.deleteProperty(this.#kept, key);
    this.#onChange();
  }
}
