/** Most monitors have the same policy, regions and assertions: one copy of each serves them all. */
import type { Monitor } from '@trustmonitor/protocol';

const MAX_VALUES = 2_000;
const MAX_CHARACTERS = 2_000;

export class SharedValues {
  readonly #byText = new Map<string, unknown>();

  /** An equal value, which must not be changed. */
  of<T>(value: T): T {
    if (typeof value !== 'object' || value === null) return value;
    const text = JSON.stringify(value);
    if (text.length > MAX_CHARACTERS) return value;
    if (this.#byText.has(text)) return this.#byText.get(text) as T;
    if (this.#byText.size >= MAX_VALUES) this.#byText.clear();
    this.#byText.set(text, value);
    return value;
  }

  ofMonitor(monitor: Monitor): Monitor {
    const shared = this.#ofFields(monitor, 'check');
    return Object.assign(shared, { check: this.#ofFields(monitor.check) });
  }

  #ofFields<T extends object>(value: T, except?: keyof T): T {
    const copy = { ...value };
    for (const name in copy) if (name !== except) copy[name] = this.of(copy[name]);
    return copy;
  }
}
