/**
 * What lists search and sort by, for all monitors, in memory. Reading it from the definitions for each request would
 * cost more than the page that is asked for. It is loaded on first use, and after an edit only what has changed.
 */
import { joinSearchText, toSortKey } from '@trustmonitor/protocol';
import { partsOf } from '../../platform/runtime/parts.ts';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { readVersion } from '../../platform/store/has-rows.ts';
import { selectListed, selectStamps } from '../../platform/store/monitor-lists.ts';
import type { TeamMonitor } from '../../platform/store/selectable-table.ts';

/** A coordinator whose lists nobody reads gives the memory back. */
const IDLE_MS = 600_000;
const MONITORS_AT_ONCE = 2_000;

export interface Entry extends TeamMonitor {
  /** Differs after each change of the monitor. */
  readonly stamp: string;
  readonly isPaused: boolean;
  readonly searchText: string;
  readonly sortKey: string;
}

interface Loaded {
  readonly version: number | null;
  readonly entries: readonly Entry[];
}

const NOTHING: Loaded = { version: null, entries: [] };

export const compare = <T extends string | number>(a: T, b: T): number =>
  Number(a > b) - Number(a < b);

export class Catalog {
  readonly #database: Queryable;
  #loaded = Promise.resolve(NOTHING);
  #idle: NodeJS.Timeout | undefined;

  constructor(database: Queryable) {
    this.#database = database;
  }

  /** By name. Includes every edit that was committed before the call. */
  async read(): Promise<readonly Entry[]> {
    clearTimeout(this.#idle);
    this.#idle = setTimeout(() => this.clear(), IDLE_MS).unref();
    const before = this.#loaded;
    const next = before.then((loaded) => this.#update(loaded));
    this.#loaded = next.catch(() => before);
    return (await next).entries;
  }

  clear(): void {
    clearTimeout(this.#idle);
    this.#loaded = Promise.resolve(NOTHING);
  }

  /** The version is read before the rows, so a change between them only causes one more read. */
  async #update(loaded: Loaded): Promise<Loaded> {
    const version = await readVersion(this.#database, (table) => table === 'monitor');
    if (version === loaded.version) return loaded;
    const stamps = await selectStamps(this.#database);
    const entries = loaded.entries.filter(({ id, stamp }) => stamps.get(id) === stamp);
    for (const { id } of entries) stamps.delete(id);
    for (const ids of partsOf([...stamps.keys()], MONITORS_AT_ONCE))
      entries.push(...(await mapInSlices(await selectListed(this.#database, ids), toEntry)));
    entries.sort((a, b) => compare(a.sortKey, b.sortKey) || compare(a.id, b.id));
    return { version, entries };
  }
}

function toEntry(row: Awaited<ReturnType<typeof selectListed>>[number]): Entry {
  const { id, name, group, labels, teams, stamp, isPaused } = row;
  const searchText = joinSearchText({ ...row, monitor: id });
  return { id, name, group, labels, teams, stamp, isPaused, searchText, sortKey: toSortKey(name) };
}
