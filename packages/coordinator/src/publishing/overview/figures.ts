/** The uptimes and response times by which a list is sorted. They are the figures that its rows show. */
import type { Span } from '@trustmonitor/evidence';
import { MINUTE_MS } from '@trustmonitor/protocol';
import { readTimelines } from '../../history/timeline/timelines.ts';
import { selectNotAlwaysUp } from '../../history/timeline/not-always-up-table.ts';
import { partsOf } from '../../platform/runtime/parts.ts';
import { PromiseCache } from '../../platform/runtime/promise-cache.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectLatencies } from '../../platform/store/monitor-lists.ts';
import type { Entry } from './catalog.ts';

export type Figure = 'uptime' | 'latency';

/** Null where nothing was measured. */
export type FigureLookup = (monitor: string) => number | null;

export interface FigureQuestion {
  readonly figure: Figure;
  readonly period: Span;
  readonly nowMs: number;
}

/** Up to this many, figures are read for each request. */
const FEW_MONITORS = 1_000;
/** More are read for all monitors, and shared for this long: 20 s for 20,000. So sorting takes a fixed share of the time. */
const SHARED_MS_PER_MONITOR = 1;
const MONITORS_AT_ONCE = 5_000;

export class Figures {
  readonly #database: Queryable;
  readonly #reader: Queryable;
  readonly #shared = new PromiseCache<FigureLookup>(4);

  constructor(database: Queryable, reader: Queryable) {
    this.#database = database;
    this.#reader = reader;
  }

  read(
    question: FigureQuestion,
    wanted: readonly Entry[],
    all: readonly Entry[],
  ): Promise<FigureLookup> {
    if (wanted.length <= FEW_MONITORS) return this.#readNow(question, wanted);
    const read = () => this.#readNow(question, all);
    const forMs = all.length * SHARED_MS_PER_MONITOR;
    return this.#shared.get(describe(question), performance.now(), read, forMs);
  }

  async #readNow(question: FigureQuestion, entries: readonly Entry[]): Promise<FigureLookup> {
    const ids = entries.map(({ id }) => id);
    const figures = new Map<string, number | null>();
    for (const some of partsOf(ids, MONITORS_AT_ONCE)) {
      const found =
        question.figure === 'uptime'
          ? await readUptimes(this.#reader, some, question)
          : await selectLatencies(this.#database, some);
      for (const [id, value] of found) figures.set(id, value);
    }
    return (id) => figures.get(id) ?? null;
  }
}

/** The same for a period that ends now, while it moves on. */
function describe({ figure, period: { fromMs, toMs }, nowMs }: FigureQuestion): string {
  if (figure === 'latency') return figure;
  return toMs < nowMs ? `${fromMs} ${toMs}` : `${Math.round((toMs - fromMs) / MINUTE_MS)}`;
}

/** Most monitors were never down, and need no measuring. */
async function readUptimes(
  db: Queryable,
  ids: readonly string[],
  { period, nowMs }: FigureQuestion,
): Promise<Map<string, number | null>> {
  const uptimes = new Map<string, number | null>(ids.map((id) => [id, 1]));
  const others = await selectNotAlwaysUp(db, ids, period);
  const { measure } = await readTimelines(db, others, period, nowMs);
  for (const id of others) uptimes.set(id, measure(id).uptime);
  return uptimes;
}
