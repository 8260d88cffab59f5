/** The occurrences of a calendar's events within a period. It pauses often, so that the API keeps answering. */
import { Unreadable, splitComponents, type Component } from './components.ts';
import { MARGIN_MS, expandSeries, type Edit, type Instance, type Scope } from './series.ts';
import { placeTiming, readTiming, type Times } from './timing.ts';
import { readTime } from './values.ts';
import { Zones } from './zones.ts';
import { awaitSlice } from '../../../platform/runtime/yield.ts';

const MAX_SHIFTS = 2_000;
const PAUSE_EVERY_MS = 10;
const MAX_WORK_MS = 60_000;

export interface Period {
  readonly fromMs: number;
  readonly untilMs: number;
  /** For whole days, and for times without a zone. */
  readonly timezone: string;
}

export interface Occurrence extends Times {
  readonly event: Component;
}

/** `skipped`: the events that cannot be read, and why. Throws `Unreadable` for the file as a whole. */
export async function readOccurrences(file: Buffer, period: Period) {
  const pause = pacer();
  const definitions: Component[] = [];
  const byUid = new Map<string | number, Component[]>();
  for (const component of splitComponents(file)) {
    const uid = component.text('UID') || component.line;
    if (component.name === 'VTIMEZONE') definitions.push(component);
    else if (byUid.has(uid)) byUid.get(uid)?.push(component);
    else byUid.set(uid, [component]);
    await pause();
  }
  const zones = new Zones(definitions, period.timezone, period.untilMs);
  const reading = new Reading({ ...period, zones }, pause);
  for (const events of byUid.values()) await reading.add(events);
  return { occurrences: reading.occurrences, skipped: reading.skipped };
}

function pacer(): () => Promise<void> {
  let [sinceMs, workedMs] = [performance.now(), 0];
  return async () => {
    const ms = performance.now() - sinceMs;
    if (ms < PAUSE_EVERY_MS) return;
    workedMs += ms;
    if (workedMs > MAX_WORK_MS) throw new Unreadable('it takes more than a minute to read');
    await awaitSlice();
    sinceMs = performance.now();
  };
}

class Reading {
  readonly occurrences: Occurrence[] = [];
  readonly skipped = new Map<Component, string>();
  readonly #scope: Scope;
  readonly #pause: () => Promise<void>;

  constructor(scope: Scope, pause: () => Promise<void>) {
    this.#scope = scope;
    this.#pause = pause;
  }

  /** The events of one UID. */
  async add(events: readonly Component[]): Promise<void> {
    const series = newestVersions(events.filter((one) => !one.has('RECURRENCE-ID')));
    if (series.length > 0 && series.every(isCancelled)) return;
    const edits = await this.#readEdits(events.filter((one) => one.has('RECURRENCE-ID')));
    for (const event of series.filter((one) => !isCancelled(one))) {
      await this.#keep(this.#attempt(event, () => expandSeries(event, edits, this.#scope)) ?? []);
      await this.#pause();
    }
    await this.#keep(edits.flatMap(({ instance }) => instance ?? []));
  }

  /** The newest for each occurrence. One that cannot be read still removes the person whom it replaces. */
  async #readEdits(events: readonly Component[]): Promise<Edit[]> {
    const { zones } = this.#scope;
    const edits = new Map<number, Edit>();
    const versions = events.map((event) => ({ event, sequence: readSequence(event) }));
    for (const { event } of versions.sort((a, b) => a.sequence - b.sequence)) {
      const instance = isCancelled(event)
        ? null
        : this.#attempt(event, () => ({ ...readTiming(event, zones), event }));
      this.#attempt(event, () => {
        const [property] = event.all('RECURRENCE-ID');
        if (property === undefined) throw new Unreadable('its RECURRENCE-ID is empty');
        const id = readTime(property);
        const isOnward = property.parameters['range']?.toUpperCase() === 'THISANDFUTURE';
        return edits.set(zones.instant(id), { id, isOnward, instance });
      });
      await this.#pause();
    }
    return [...edits.values()];
  }

  async #keep(instances: readonly Instance[]): Promise<void> {
    const { fromMs, untilMs, zones } = this.#scope;
    for (const instance of instances) {
      const { event, start, clockMs } = instance;
      if (start.wallMs + clockMs < fromMs - MARGIN_MS) continue;
      const times = this.#attempt(event, () => placeTiming(instance, zones));
      if (times !== null && times.untilMs > fromMs && times.fromMs < untilMs) {
        requireFew(this.occurrences.push({ ...times, event }));
      }
      await this.#pause();
    }
  }

  #attempt<T>(event: Component, read: () => T): T | null {
    try {
      return read();
    } catch (error) {
      this.skipped.set(
        event,
        error instanceof Unreadable ? error.message : 'its times are out of range',
      );
      return null;
    }
  }
}

export function requireFew(shifts: number): void {
  if (shifts > MAX_SHIFTS)
    throw new Unreadable(`it has more than ${MAX_SHIFTS} shifts in five months`);
}

const isCancelled = (event: Component): boolean => /^CANCELL?ED$/i.test(event.text('STATUS'));
const readSequence = (event: Component): number => Number(event.text('SEQUENCE')) || 0;

/** Several can remain, because some feeds give many shifts one UID. */
function newestVersions(events: readonly Component[]): Component[] {
  const newest = events.reduce((most, one) => Math.max(most, readSequence(one)), -Infinity);
  const versions = events
    .filter((one) => readSequence(one) === newest)
    .map((one) => [one.has('SEQUENCE') ? one.text('DTSTART') : one, one] as const);
  return [...new Map(versions).values()];
}
