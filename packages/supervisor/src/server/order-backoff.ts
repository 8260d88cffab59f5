/**
 * Slows the hourly orders of a name to one a day after a day of failures. Let's Encrypt pauses a name after 1,152
 * failures in a row, and forgives one a day.
 */
const HOURS_A_DAY = 24;

export class OrderBackoff {
  /** By name: the hours since its orders began to fail. */
  #failingHours = new Map<string, number>();

  /** The names that are not ordered in this hour. */
  listResting(): string[] {
    return [...this.#failingHours].flatMap(([name, hours]) =>
      hours > HOURS_A_DAY && hours % HOURS_A_DAY !== 0 ? name : [],
    );
  }

  /** Call once an hour, with the names whose orders failed in it. */
  endHour(failed: readonly string[]): void {
    const names = [...this.listResting(), ...failed];
    this.#failingHours = new Map(
      names.map((name) => [name, (this.#failingHours.get(name) ?? 0) + 1]),
    );
  }
}
