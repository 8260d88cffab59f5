/** Reads whose a monitor was, and when. What happened and what was written in a tenure stays with its clients. */
import type { Span } from '@trustmonitor/evidence';
import {
  isPageKey,
  listClientsOf,
  selectClients,
  type Client,
  type ClientKey,
} from '../clients.ts';
import type { Queryable } from '../database.ts';
import { selectMovedTenures, selectTenures, type StoredTenure } from './tenures-table.ts';

/** A monitor's tenures follow each other from -Infinity to Infinity. `clients` include those that select the present one. */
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

/** Whether a move took a monitor from one client and gave it to another. */
export const isHandover = (had: readonly string[], has: readonly string[]): boolean =>
  !isAmong(had, has) && !isAmong(has, had);

export class Tenures {
  readonly #byMonitor = new Map<string, Tenure[]>();
  readonly #keys: ReadonlySet<ClientKey>;
  /** The labels by which clients are selected. */
  readonly #labels: readonly string[];

  private constructor(all: readonly StoredTenure[], clients: readonly Client[]) {
    for (const [i, one] of all.entries()) {
      const [own, next] = [this.#byMonitor.get(one.id) ?? [], all[i + 1]];
      own.push({
        ...one,
        clients: [...one.clients, ...(one.endedAtMs === null ? listClientsOf(clients, one) : [])],
        fromMs: own.at(-1)?.toMs ?? -Infinity,
        toMs: (next?.id === one.id ? next.beganAtMs : null) ?? Infinity,
      });
      this.#byMonitor.set(one.id, own);
    }
    const selectors = clients.flatMap((client) => client.selectors);
    this.#keys = new Set(clients.map(({ key }) => key));
    this.#labels = [...new Set(selectors.flatMap(({ labels = {} }) => Object.keys(labels)))];
  }

  /** Of these monitors, also if they are deleted. Null reads all. */
  static async read(db: Queryable, ids: readonly string[] | null): Promise<Tenures> {
    return Tenures.#complete(db, ids?.length === 0 ? [] : await selectTenures(db, ids));
  }

  /** Only of those that have moved or are deleted. That is enough to tell what is foreign, and usually takes one statement. */
  static async readMoved(db: Queryable, ids: readonly string[]): Promise<Tenures> {
    return Tenures.#complete(db, ids.length === 0 ? [] : await selectMovedTenures(db, ids));
  }

  static async #complete(db: Queryable, all: readonly StoredTenure[]): Promise<Tenures> {
    return new Tenures(all, all.length === 0 ? [] : await selectClients(db));
  }

  /** Oldest first. */
  list(id: string): readonly Tenure[] {
    return this.#byMonitor.get(id) ?? [];
  }

  listPresent(): Tenure[] {
    return [...this.#byMonitor.values()].flat().filter(({ endedAtMs }) => endedAtMs === null);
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

  isFor(reader: Reader, id: string, atMs: number): boolean {
    return this.listForeign(reader, id, { fromMs: atMs, toMs: atMs }).length === 0;
  }

  /** When the monitor first left a client that it had at that time, for one that it did not have. Null if it has not. */
  findHandoverMs(id: string, atMs: number): number | null {
    const { clients = [] } = this.at(id, atMs) ?? {};
    const next = this.list(id).find((one) => one.fromMs > atMs && isHandover(clients, one.clients));
    return next?.fromMs ?? null;
  }

  /** Whether a monitor is in no group, and has no label by which clients are selected. */
  isShared({ groupId, labels }: Tenure): boolean {
    return groupId === null && !this.#labels.some((label) => Object.hasOwn(labels, label));
  }

  /** Whether `one` is of another group than `other`, or differs in a label by which clients are selected. */
  isApart(one: Tenure, other: Tenure): boolean {
    const differs = (label: string): boolean =>
      [one, other].every(({ labels }) => Object.hasOwn(labels, label)) &&
      one.labels[label] !== other.labels[label];
    return (one.groupId !== null && one.groupId !== other.groupId) || this.#labels.some(differs);
  }

  #belongsTo(reader: Reader, tenure: Tenure): boolean {
    if ('page' in reader) {
      const key: ClientKey = `status_page/${reader.page}`;
      if (this.#keys.has(key)) return tenure.clients.includes(key) || tenure.dropped.includes(key);
      // The preview of a page that is not saved.
      return tenure.groupId === this.at(tenure.id, Infinity)?.groupId;
    }
    const { asOfMs, fromMs } = reader;
    const own = this.at(tenure.id, asOfMs) ?? tenure;
    if (tenure.fromMs > asOfMs) return false;
    if (tenure === own || tenure.toMs > (fromMs ?? Infinity)) return true;
    const [noneLeft, noneCame] = [
      isAmong(tenure.clients, own.clients),
      isAmong(own.clients, tenure.clients),
    ];
    if (tenure.groupId === own.groupId) return noneLeft || noneCame;
    // A page that shows several groups does not make them one in a group's report.
    return (
      noneLeft && noneCame && own.clients.some((key) => fromMs === undefined || !isPageKey(key))
    );
  }
}
