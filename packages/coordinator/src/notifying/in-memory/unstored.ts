/** What has happened in memory, and waits for the database. Plain data, so it outlives a restart of the coordinator's parts. */
import { isTrustMonitorError } from '@trustmonitor/protocol';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { closeQuestion, type Asked } from '../../recipients/channels/questions-table.ts';
import { acknowledge, escalate, unacknowledge } from '../alerts/verbs.ts';
import { storedAlerts } from '../routing/stored-alerts.ts';
import { CARRIED_FOR_MS, selectContinuations } from '../../messages/carried-table.ts';
import { doubtLostIncidents } from '../repair/sent-pages.ts';
import type { Downtime } from './downtime.ts';
import { storeHandover, type Handover } from './hand-over.ts';
import type { Ack, Page } from './news.ts';
import type { Snapshot } from './snapshot.ts';
import { upsertPages } from './unstored-table.ts';
import { storeWarningStep, UnstoredWarnings } from './unstored-warnings.ts';

const LONGEST_PAUSE_MS = 10_000;
const MAX_SPANS = 100;

interface Deps extends TaskDeps {
  readonly apiUrl: string;
}

interface OpenSpan {
  readonly fromMs: number;
  toMs: number;
}

export class Unstored {
  readonly handovers = new Set<Handover>();
  /** By the key of their alert. */
  readonly acks = new Map<string, Ack>();
  readonly pages = new Map<string, Page>();
  readonly warnings = new UnstoredWarnings();
  /** Those that need no answer any more. */
  readonly questions = new Set<Asked>();
  readonly downtimes = new Set<Downtime>();
  /** When an outage in memory last went on. Its acknowledgement waits for its incident from then. */
  lastInMemoryMs = 0;
  /** The last copy from before the database went back, until `recall.ts` has taken it. */
  beforeRewind: Snapshot | null = null;

  /** When monitors were checked, and the database has no record of it. */
  readonly watched: OpenSpan[] = [];
  readonly #allWatched: OpenSpan[] = [];

  noteWatched(atMs: number, store: 'memory' | 'database'): void {
    extendSpans(this.#allWatched, atMs);
    if (store === 'memory') extendSpans(this.watched, atMs);
  }

  /** The stretch that the database has lost was watched all the same. */
  noteRewind(lastCopy: Snapshot): void {
    this.beforeRewind = lastCopy;
    this.watched.splice(0, Infinity, ...structuredClone(this.#allWatched));
  }

  get isEmpty(): boolean {
    return this.handovers.size + this.acks.size + this.pages.size === 0 && this.warnings.isEmpty;
  }

  /** The handover goes last, because the router then goes on, and needs the rest. Throws `postgres.unavailable`. */
  async store(deps: Deps): Promise<void> {
    // One that is added meanwhile waits for the next call: its pages go first, and the caller acts on its end.
    const handovers = [...this.handovers];
    const { database, clock, apiUrl } = deps;
    for (const step of this.warnings.steps.values()) {
      await orGiveUp(
        database.transaction((tx) => storeWarningStep(tx, step, apiUrl)),
        'a warning',
        deps,
      );
      this.warnings.markStored(step);
    }
    for (const [key, ack] of this.acks) {
      const isWaiting = (await orGiveUp(storeAck(ack, deps), 'an acknowledgement', deps)) === false;
      const isRecent = clock() - Math.max(ack.atMs, this.lastInMemoryMs) < CARRIED_FOR_MS;
      if (!(isWaiting && isRecent) && this.acks.get(key) === ack) this.acks.delete(key);
    }
    const pages = [...this.pages.values()];
    await orGiveUp(storePages(pages, deps), 'messages', deps);
    for (const page of pages) if (this.pages.get(page.id) === page) this.pages.delete(page.id);
    for (const question of this.questions) {
      await orGiveUp(closeQuestion(database, question), 'an answer', deps);
      this.questions.delete(question);
    }
    for (const handover of handovers) {
      const stored = database.transaction((tx) => storeHandover(tx, handover));
      await orGiveUp(stored, 'who was notified', deps);
      this.handovers.delete(handover);
    }
  }
}

async function storePages(all: readonly Page[], { database, clock }: Deps): Promise<void> {
  // The previous release would misread this type. The incident's acknowledgement follows anyway.
  const pages = all.filter(({ payload }) => payload.type !== 'monitoring.acknowledged');
  if (pages.length === 0) return;
  const unsent = pages.filter(({ deliveredAtMs }) => deliveredAtMs === null);
  await database.transaction(async (tx) => {
    await doubtLostIncidents(tx, unsent, clock());
    await upsertPages(tx, pages);
  });
}

function extendSpans(spans: OpenSpan[], atMs: number): void {
  const last = spans.at(-1);
  if (last !== undefined && atMs - last.toMs < LONGEST_PAUSE_MS) last.toMs = atMs;
  else if (spans.push({ fromMs: atMs, toMs: atMs }) > MAX_SPANS) spans.shift();
}

/** The router waits for these writes, so one that can never succeed must not be repeated. */
export function orGiveUp<T>(
  write: Promise<T>,
  what: string,
  { log }: Pick<Deps, 'log'>,
): Promise<T | null> {
  return write.catch((err: unknown) => {
    if (isTrustMonitorError(err, 'postgres.unavailable')) throw err;
    log.error({ err }, `cannot store ${what} from the time without the database; pages may repeat`);
    return null;
  });
}

/** False while its alert is not stored. */
async function storeAck(
  { of, act, actor, note, atMs, untilMs, isForGroup, isInherited }: Ack,
  { database }: Deps,
): Promise<boolean> {
  const store = storedAlerts(database);
  const ids =
    of.kind === 'outage'
      ? await selectContinuations(database, [of.monitor], of.openedAtMs)
      : [of.id];
  const known = await store.find('id', ids.slice(0, 1));
  // Every coordinator stores it, and a later answer stands.
  const alerts = known.filter(
    ({ ack, state }) => Math.max(ack ? Date.parse(ack.at) : 0, state?.escalated?.atMs ?? 0) < atMs,
  );
  const untold = new Set(isInherited ? alerts.map(({ facts }) => facts.key) : []);
  const request = { actor, atMs, isForGroup, untold };
  const forMs = untilMs === null ? null : untilMs - atMs;
  if (act === undefined) await acknowledge(store, alerts, { ...request, note, forMs });
  else await (act === 'escalated' ? escalate : unacknowledge)(store, alerts, request);
  return known.length > 0;
}
