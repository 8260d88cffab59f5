/** Reads whose a monitor was, and when. What happened and what was written in a tenure stays with its client. */
import type { Span } from '@trustmonitor/evidence';
import { mayShow } from '@trustmonitor/protocol';
import type { Queryable } from '../database.ts';
import {
  isPageKey,
  listOutletsOf,
  selectOutlets,
  type Outlet,
  type OutletKey,
} from '../outlets-table.ts';
import { selectMovedTenures, selectTenures, type StoredTenure } from './tenures-table.ts';

/** A monitor's tenures follow each other from -Infinity to Infinity. `outlets` are all that cover it. */
export type Tenure = StoredTenure & Span;

/** A status page, or the reader of a report who had its monitor at that time, and in a group's report since `fromMs`. */
export type Reader =
  | { readonly page: string }
  | { readonly asOfMs: number; readonly fromMs?: number };

/** An update is for the client who had the outage. One that is written after its end counts as written at the end. */
export const clampToOutage = (
  { fromMs, toMs }: { readonly fromMs: number; readonly toMs: number | null },
  atMs: number,
): number => Math.max(fromMs, Math.min(atMs, toMs ?? Infinity));

const isAmong = (some: readonly string[], all: readonly string[]): boolean =>
  some.every((key) => all.includes(key));

type Holding = Pick<Tenure, 'client'> & { readonly outlets: readonly string[] };

/** Whether a move took a monitor from one audience and gave it to another. */
export const isHandover = (had: Holding, has: Holding): boolean =>
  had.client !== null && has.client !== null
    ? had.client !== has.client
    : !isAmong(had.outlets, has.outlets) && !isAmong(has.outlets, had.outlets);

/** Whether its signed files go to outsiders. One company may have a page for each product, so a page alone does not count. */
export const isGuarded = ({ client, outlets }: Tenure): boolean =>
  client !== null || !outlets.every(isPageKey);

export const nameTenure = ({ id, revision }: Tenure): string => `${id}/${revision}`;

/**
 * An outlet that was set up after a tenure's end covers it too, if it selects the monitor as it was. The id and name of a
 * monitor that was handed on do not count, nor do the labels that it had under a client who has left.
 */
function listOutlets(all: ReadonlyMap<OutletKey, Outlet>, tenure: StoredTenure, next?: Tenure) {
  const recorded = tenure.outlets.filter((key) => mayShow(all.get(key) ?? {}, tenure));
  const selecting = listOutletsOf([...all.values()], {
    ...tenure,
    ...(tenure.isHandedOn && { id: '', name: '' }),
    ...(tenure.hasClientEnded && { labels: {} }),
  });
  // What a monitor has brought to its first client is covered like its time with that client.
  const isOwn = (key: OutletKey): boolean => all.get(key)?.client === tenure.client;
  const isBrought = tenure.client !== null && !recorded.some(isOwn);
  const later = isBrought ? (next?.outlets.filter(isOwn) ?? []) : [];
  return [...new Set([...recorded, ...selecting, ...later])];
}

export class Tenures {
  readonly #byMonitor = new Map<string, Tenure[]>();
  readonly #outlets: ReadonlyMap<OutletKey, Outlet>;
  /** The labels by which outlets select. */
  readonly #labels: readonly string[];

  constructor(all: readonly StoredTenure[], outlets: readonly Outlet[]) {
    this.#outlets = new Map(outlets.map((one) => [one.key, one]));
    for (const [id, stored] of Map.groupBy(all, (one) => one.id)) {
      const own: Tenure[] = [];
      for (const one of stored.toReversed()) {
        const [next] = own;
        own.unshift({
          ...one,
          outlets: listOutlets(this.#outlets, one, next),
          fromMs: one === stored[0] ? -Infinity : (one.beganAtMs ?? Infinity),
          toMs: next?.fromMs ?? Infinity,
        });
      }
      this.#byMonitor.set(id, own);
    }
    const selectors = outlets.flatMap((outlet) => outlet.selectors);
    this.#labels = [...new Set(selectors.flatMap(({ labels = {} }) => Object.keys(labels)))];
  }

  /** Of these monitors, also if they are deleted. Null reads all. `outlets` stand in for the stored ones. */
  static async read(
    db: Queryable,
    ids: readonly string[] | null,
    outlets?: readonly Outlet[],
  ): Promise<Tenures> {
    const all = ids?.length === 0 ? [] : await selectTenures(db, ids);
    return outlets === undefined ? Tenures.#complete(db, all) : new Tenures(all, outlets);
  }

  /** Only of those that have moved or are deleted. That is enough to tell what is foreign, and usually takes one statement. */
  static async readMoved(db: Queryable, ids: readonly string[]): Promise<Tenures> {
    return Tenures.#complete(db, ids.length === 0 ? [] : await selectMovedTenures(db, ids));
  }

  static async #complete(db: Queryable, all: readonly StoredTenure[]): Promise<Tenures> {
    return new Tenures(all, all.length === 0 ? [] : await selectOutlets(db));
  }

  /** Oldest first. */
  list(id: string): readonly Tenure[] {
    return this.#byMonitor.get(id) ?? [];
  }

  listAll(): Tenure[] {
    return [...this.#byMonitor.values()].flat();
  }

  listPresent(): Tenure[] {
    return this.listAll().filter(({ endedAtMs }) => endedAtMs === null);
  }

  /** Infinity gives the latest. */
  at(id: string, atMs: number): Tenure | undefined {
    return this.list(id).findLast(({ fromMs }) => fromMs <= atMs);
  }

  /** The monitor's tenures that touch the span, and belong to others than the reader. */
  listForeign(reader: Reader, id: string, { fromMs, toMs }: Span): Tenure[] {
    return this.list(id).filter(
      (one) => one.fromMs <= toMs && one.toMs > fromMs && !this.#belongsTo(reader, one),
    );
  }

  /** The times in which the monitor was the reader's, oldest first. */
  listOwn(reader: Reader, id: string): Span[] {
    const always = { fromMs: -Infinity, toMs: Infinity };
    const foreign = this.listForeign(reader, id, always);
    return [always.fromMs, ...foreign.map(({ toMs }) => toMs)]
      .map((fromMs, i) => ({ fromMs, toMs: foreign[i]?.fromMs ?? always.toMs }))
      .filter(({ fromMs, toMs }) => fromMs < toMs);
  }

  isAllFor(reader: Reader, id: string): boolean {
    return this.list(id).every((one) => this.#belongsTo(reader, one));
  }

  isFor(reader: Reader, id: string, atMs: number): boolean {
    return this.listForeign(reader, id, { fromMs: atMs, toMs: atMs }).length === 0;
  }

  /** When the monitor first left a client that it had at that time, for one that it did not have. Null if it has not. */
  findHandoverMs(id: string, atMs: number): number | null {
    const own = this.at(id, atMs);
    const next = own && this.list(id).find((one) => one.fromMs > atMs && isHandover(own, one));
    return next?.fromMs ?? null;
  }

  /** Whether a monitor is in no group, and has no label by which outlets select. */
  isShared({ groupId, labels }: Tenure): boolean {
    return groupId === null && !this.#labels.some((label) => Object.hasOwn(labels, label));
  }

  /** Whether `one` is of another group than `other`, or differs in a label by which outlets select. */
  isApart(one: Tenure, other: Tenure): boolean {
    const differs = (label: string): boolean =>
      [one, other].every(({ labels }) => Object.hasOwn(labels, label)) &&
      one.labels[label] !== other.labels[label];
    return (one.groupId !== null && one.groupId !== other.groupId) || this.#labels.some(differs);
  }

  #belongsTo(reader: Reader, tenure: Tenure): boolean {
    if ('page' in reader) return this.#isOnPage(reader.page, tenure);
    const { asOfMs, fromMs } = reader;
    const own = this.at(tenure.id, asOfMs) ?? tenure;
    if (tenure.fromMs > asOfMs) return false;
    if (tenure === own || tenure.toMs > (fromMs ?? Infinity)) return true;
    if (tenure.client !== null || own.client !== null) return tenure.client === own.client;
    const [noneLeft, noneCame] = [
      isAmong(tenure.outlets, own.outlets),
      isAmong(own.outlets, tenure.outlets),
    ];
    if (tenure.groupId === own.groupId) return noneLeft || noneCame;
    // A page that shows several groups does not make them one in a group's report.
    return (
      noneLeft && noneCame && own.outlets.some((key) => fromMs === undefined || !isPageKey(key))
    );
  }

  #isOnPage(page: string, tenure: Tenure): boolean {
    const key: OutletKey = `status_page/${page}`;
    const outlet = this.#outlets.get(key);
    if (outlet === undefined) {
      // The preview of a page that is not saved.
      const { client = null, groupId } = this.at(tenure.id, Infinity) ?? {};
      return tenure.client === client && (client !== null || tenure.groupId === groupId);
    }
    if (outlet.client !== null) return mayShow(outlet, tenure);
    return tenure.outlets.includes(key) || tenure.dropped.includes(key);
  }
}
