/** The times at which the answer to "who is notified?" can change by itself. */
import { listHoursChanges } from '@trustmonitor/alerting';
import { DAY_MS, parseRecipient, type Routing } from '@trustmonitor/protocol';
import type { StoredRotation } from '../../recipients/on-call/rotations-table.ts';
import { shiftsOf } from '../../recipients/on-call/schedule.ts';

const HORIZON_MS = 14 * DAY_MS;

interface Handover {
  readonly atMs: number;
  /** Who is on call from then on, and who follows. For the routes: which are outside their hours. */
  readonly duty: string;
}

export class Handovers {
  readonly #nowMs: number;
  readonly #byRotation = new Map<string, Handover[]>();
  readonly #ofRoutes: readonly Handover[];
  /** When the next handover happens, or comes within the horizon. */
  readonly changesAtMs: number;

  constructor(rotations: readonly StoredRotation[], tree: Routing, nowMs: number) {
    this.#nowMs = nowMs;
    const endMs = nowMs + HORIZON_MS;
    this.#ofRoutes = listHoursChanges(tree, nowMs, endMs).map(({ atMs, closed }) => ({
      atMs,
      duty: JSON.stringify(closed),
    }));
    this.changesAtMs = this.#ofRoutes[1]?.atMs ?? Infinity;
    for (const rotation of rotations) {
      const shifts = shiftsOf(rotation, nowMs, endMs);
      const handovers = shifts.map(({ fromMs, people, isOffHours, isOverride, backup }, i) => ({
        atMs: Math.max(fromMs, nowMs),
        duty: JSON.stringify([people, isOffHours, isOverride, backup, shifts[i + 1]?.people]),
      }));
      this.#byRotation.set(rotation.definition.id, handovers);
      const beyondMs = shiftsOf(rotation, endMs, endMs + DAY_MS)[0]?.untilMs ?? Infinity;
      const nextMs = shifts[0]?.untilMs ?? Infinity;
      this.changesAtMs = Math.min(this.changesAtMs, nextMs, beyondMs - HORIZON_MS);
    }
  }

  /** Now, and each later time at which the routes that apply and the people that `names` stand for are new together. */
  listTimes(names: readonly string[]): number[] {
    const named = names
      .map(parseRecipient)
      .filter(({ kind }) => kind === 'rotation')
      .map(({ id }) => this.#byRotation.get(id) ?? []);
    const rotations = [...named, this.#ofRoutes];
    const times = new Set([this.#nowMs, ...rotations.flat().map(({ atMs }) => atMs)]);
    const first = new Map<string, number>();
    for (const atMs of [...times].toSorted((a, b) => a - b)) {
      const duties = rotations.map((all) => all.findLast((one) => one.atMs <= atMs)?.duty).join();
      if (!first.has(duties)) first.set(duties, atMs);
    }
    return [...first.values()];
  }
}
