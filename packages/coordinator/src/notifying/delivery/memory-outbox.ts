/** The outbox in memory. It lasts as long as its process, and reads no clock but the one that it is given. */
import { randomUUID } from 'node:crypto';
import { HOUR_MS } from '@trustmonitor/protocol';
import type { Message } from '../../messages/story.ts';
import type { Clock } from '../../platform/runtime/clock.ts';
import {
  NEVER_SENT,
  NOT_MISSED,
  type OutboxError,
} from '../../recipients/channels/outbox-errors.ts';
import type {
  Claim,
  ClaimedRow,
  ClaimLimits,
  EarlierMessage,
  Failure,
  NewMessage,
  Passer,
  Renewal,
} from '../../recipients/channels/outbox-table.ts';
import type { OutboxStore } from './outbox-store.ts';
import { alertsIn } from './team-message.ts';
import { dropSuperseded, OVERDUE_MS } from './turns.ts';

/** What one store hands to another, so that the message keeps its id, and goes to nobody who has it. */
export interface WaitingMessage
  extends
    Pick<ClaimedRow, 'id' | 'channel' | 'owed'>,
    Partial<Pick<ClaimedRow, 'number' | 'recipients' | 'isRedial' | 'hasClosed' | 'unconfirmed'>> {
  readonly keys: readonly string[];
  readonly payload: Message;
  readonly createdAtMs: number;
  readonly isInbound?: boolean | undefined;
}

type Mutable<T> = { -readonly [K in keyof T]-?: T[K] };

/** As the columns of the table `outbox`. */
interface Row extends Mutable<WaitingMessage> {
  attempts: number;
  dueAtMs: number;
  /** Until then, later messages about the same may go ahead. */
  yieldsUntilMs: number;
  phase: 'sending' | 'backoff' | null;
  error: OutboxError | null;
  passedBy: Row[];
  end: { readonly isDelivered: boolean; readonly atMs: number } | null;
}

const isWaiting = ({ end }: Row): boolean => end === null;
const isDelivered = ({ end }: Row): boolean => end?.isDelivered === true;
/** A repeated call has left its turn. */
const isInLine = (row: Row): boolean => isWaiting(row) && !row.isRedial;
const hasKey = ({ keys }: Row, some: readonly string[]): boolean =>
  keys.some((key) => some.includes(key));

export class MemoryOutbox implements OutboxStore {
  readonly #clock: Clock;
  readonly #byId = new Map<string, Row>();
  /** Oldest first. */
  readonly #byChannel = new Map<string, Row[]>();
  /** By channel: the keys of messages that have gone there past this store. */
  readonly #toldElsewhere = new Map<string, Set<string>>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(messages: readonly NewMessage[]): Promise<void> {
    for (const { channels, keys, payload, recipients = null, owed = null, isInbound } of messages) {
      const fields = { keys, payload: payload as Message, recipients, owed, isInbound };
      for (const channel of channels)
        this.adopt({ ...fields, id: randomUUID(), channel, createdAtMs: this.#clock() });
    }
    return Promise.resolve();
  }

  /** Adds a message under its own id, unless it has that already. */
  adopt(message: WaitingMessage): void {
    if (this.#byId.has(message.id)) return;
    const [nowMs, queue] = [this.#clock(), this.#byChannel.getOrInsert(message.channel, [])];
    for (const one of queue) {
      const isInTheWay = one.phase === 'backoff' && isInLine(one) && one.yieldsUntilMs <= nowMs;
      if (isInTheWay && hasKey(one, message.keys)) one.dueAtMs = Math.min(one.dueAtMs, nowMs);
    }
    const row: Row = {
      ...{ number: String(this.#byId.size + 1), recipients: null, isInbound: false },
      ...{ isRedial: false, hasClosed: false, unconfirmed: 0 },
      ...message,
      ...{ attempts: 0, dueAtMs: nowMs, yieldsUntilMs: -Infinity, passedBy: [] },
      ...{ phase: null, error: null, end: null },
    };
    queue.push(row);
    this.#byId.set(row.id, row);
  }

  /** A message with these keys has reached the channel from another store, so their recoveries are owed. */
  noteTold(channel: string, keys: readonly string[]): void {
    const told = this.#toldElsewhere.getOrInsert(channel, new Set());
    for (const key of keys) told.add(key);
  }

  /** Oldest first, without what later messages have superseded. */
  listWaiting(): WaitingMessage[] {
    return [...this.#byId.values()].filter(isWaiting).flatMap((row) => {
      const payload = this.findNews(row.id);
      return payload === null ? [] : { ...row, payload };
    });
  }

  /** Leaves what waits to another store. An attempt that runs has lost its claim. */
  dropWaiting(): void {
    const end = { isDelivered: false, atMs: this.#clock() };
    for (const row of this.#byId.values()) row.end ??= end;
  }

  /** Null if later messages have superseded all of it. */
  findNews(id: string): Message | null {
    const row = this.#byId.get(id);
    if (row === undefined) return null;
    const arrived = this.#describePassers(row).filter(({ hasArrived }) => hasArrived);
    return dropSuperseded(row.payload, new Set(arrived.flatMap(({ keys }) => keys)));
  }

  /** Whether a message that is first in its channel has yet to get an answer. */
  get hasUntried(): boolean {
    return [...this.#byChannel.values()].some((queue) => queue.find(isWaiting)?.error === null);
  }

  /** By the rule of `selectFailingChannels`. */
  listFailing(): string[] {
    const nowMs = this.#clock();
    const isFailing = ({ error, end, attempts, createdAtMs }: Row): boolean => {
      if (error === null) return false;
      if (end !== null) return nowMs - end.atMs < HOUR_MS && !NOT_MISSED.includes(error.code ?? '');
      return error.code !== 'held' && (attempts > 2 || nowMs - createdAtMs > OVERDUE_MS);
    };
    return [...this.#byChannel].flatMap(([channel, queue]) =>
      queue.slice(queue.findLastIndex(isDelivered) + 1).some(isFailing) ? channel : [],
    );
  }

  hasWaiting(): Promise<boolean> {
    return Promise.resolve(this.#byId.values().some(isWaiting));
  }

  listDue(): Promise<{ channel: string; dueInMs: number }[]> {
    const due = [...this.#byChannel.keys()].flatMap((channel) => {
      const atMs = this.#listInTurn(channel).reduce(
        (ms, one) => Math.min(ms, one.dueAtMs),
        Infinity,
      );
      return atMs === Infinity ? [] : { channel, dueInMs: Math.max(0, atMs - this.#clock()) };
    });
    return Promise.resolve(due);
  }

  claim(
    channel: string,
    claimSeconds: number,
    limits: ClaimLimits = {},
  ): Promise<ClaimedRow | null> {
    const [nowMs, { except = [], isUrgentOnly = false }] = [this.#clock(), limits];
    const [row] = this.#listInTurn(channel)
      .filter(({ id, dueAtMs }) => dueAtMs <= nowMs && !except.includes(id))
      .filter(({ attempts, isInbound }) => !isUrgentOnly || (attempts === 0 && !isInbound))
      .toSorted(
        (a, b) => Number(a.isInbound ?? 0) - Number(b.isInbound ?? 0) || a.dueAtMs - b.dueAtMs,
      );
    if (row === undefined) return Promise.resolve(null);
    row.attempts += 1;
    row.phase = 'sending';
    row.dueAtMs = nowMs + 1_000 * claimSeconds;
    row.yieldsUntilMs = -Infinity;
    const passed = this.#split(row.id).earlier.filter(
      (one) => isInLine(one) && hasKey(one, row.keys),
    );
    for (const one of passed) if (!one.passedBy.includes(row)) one.passedBy.push(row);
    return Promise.resolve({
      ...row,
      createdAt: new Date(row.createdAtMs),
      passes: passed.map(({ id }) => id),
      passedBy: row.passedBy.map(({ id }) => id),
    });
  }

  renew(claim: Claim, { claimSeconds, note, yields }: Renewal): Promise<boolean> {
    const row = this.#findClaimed(claim);
    if (row?.phase !== 'sending') return Promise.resolve(false);
    row.dueAtMs = this.#clock() + 1_000 * claimSeconds;
    if (note !== null) row.error = { error: note };
    if (yields) row.yieldsUntilMs = this.#clock() + 500 * claimSeconds;
    return Promise.resolve(true);
  }

  release(claim: Claim, afterSeconds = 0, note?: OutboxError): Promise<void> {
    const row = this.#findClaimed(claim);
    if (row === undefined) return Promise.resolve();
    row.attempts -= 1;
    row.phase = null;
    row.error = note ?? row.error;
    row.dueAtMs = this.#clock() + 1_000 * afterSeconds;
    row.yieldsUntilMs = row.dueAtMs;
    return Promise.resolve();
  }

  markDelivered(id: string): Promise<void> {
    const row = this.#byId.get(id);
    const end = { isDelivered: true, atMs: this.#clock() };
    if (row !== undefined) Object.assign(row, { end, phase: null, error: null });
    return Promise.resolve();
  }

  markFailed(claim: Claim, failure: Failure): Promise<void> {
    const [row, nowMs] = [this.#findClaimed(claim), this.#clock()];
    if (row === undefined) return Promise.resolve();
    const { error, code, retryInSeconds, refusedFor, yieldSeconds = 0 } = failure;
    row.error = { error, code };
    row.dueAtMs = nowMs + 1_000 * (retryInSeconds ?? 0);
    row.yieldsUntilMs = nowMs + 1_000 * yieldSeconds;
    row.end = retryInSeconds === null ? { isDelivered: false, atMs: nowMs } : null;
    row.recipients = refusedFor ?? row.recipients;
    row.phase = failure.canHurry ? 'backoff' : null;
    row.unconfirmed += Number(failure.isUnconfirmed ?? false);
    row.hasClosed ||= failure.hasClosed ?? false;
    return Promise.resolve();
  }

  hurry(ids: readonly string[]): Promise<void> {
    for (const row of ids.flatMap((id) => this.#byId.get(id) ?? []))
      if (row.phase !== 'sending') row.dueAtMs = Math.min(row.dueAtMs, this.#clock());
    return Promise.resolve();
  }

  /** Receipts and edits need the database, and all coordinators learn of a question with its message. */
  keepFollowUps(): Promise<void> {
    return Promise.resolve();
  }

  listPassers({ id }: Pick<ClaimedRow, 'id'>): Promise<Passer[]> {
    const row = this.#byId.get(id);
    return Promise.resolve(row === undefined ? [] : this.#describePassers(row));
  }

  listKeysToldLater(id: string): Promise<string[]> {
    const told = new Set(this.#split(id).later.flatMap(({ keys }) => keys));
    return Promise.resolve([...new Set(this.#byId.get(id)?.keys).intersection(told)]);
  }

  listEarlier(id: string, keys: readonly string[]): Promise<EarlierMessage[]> {
    const own = this.#split(id).earlier.filter((one) => hasKey(one, keys));
    const earlier = own.map((one): EarlierMessage => {
      const { payload, unconfirmed, recipients, isRedial, phase, end, error } = one;
      const wasSent = end !== null && !NEVER_SENT.some((code) => code === error?.code);
      const isUnsure = unconfirmed > 0 || recipients !== null || isRedial || phase === 'sending';
      return { payload, mayHaveArrived: wasSent || isUnsure };
    });
    const told = this.#toldElsewhere.get(this.#byId.get(id)?.channel ?? '');
    if (keys.some((key) => told?.has(key))) earlier.push({ payload: null, mayHaveArrived: true });
    return Promise.resolve(earlier);
  }

  listLastWords(
    channel: string,
    monitors: readonly string[],
    exceptId?: string,
  ): Promise<unknown[]> {
    const words = (this.#byChannel.get(channel) ?? [])
      .filter((one) => isDelivered(one) || one.phase === 'sending' || one.unconfirmed > 0)
      .flatMap(({ id, payload, isInbound }) =>
        id === exceptId || isInbound ? [] : alertsIn(payload),
      )
      .filter(
        (one) =>
          'monitor' in one &&
          monitors.some((id) => id === (one.monitor as { id?: string } | null)?.id),
      );
    return Promise.resolve(words.toSorted((a, b) => Date.parse(a.at) - Date.parse(b.at)));
  }

  /** The waiting messages before which every one about the same is done, or yields. */
  #listInTurn(channel: string): Row[] {
    const [nowMs, taken] = [this.#clock(), new Set<string>()];
    return (this.#byChannel.get(channel) ?? []).filter(isWaiting).filter((row) => {
      const hasTurn = !row.keys.some((key) => taken.has(key));
      if (isInLine(row) && row.yieldsUntilMs <= nowMs) for (const key of row.keys) taken.add(key);
      return hasTurn;
    });
  }

  #findClaimed({ id, attempts }: Claim): Row | undefined {
    const row = this.#byId.get(id);
    return row?.attempts === attempts && isWaiting(row) ? row : undefined;
  }

  /** The other messages to its channel. */
  #split(id: string): { earlier: Row[]; later: Row[] } {
    const row = this.#byId.get(id);
    const queue = row && this.#byChannel.get(row.channel);
    if (!queue) return { earlier: [], later: [] };
    const place = queue.indexOf(row);
    return { earlier: queue.slice(0, place), later: queue.slice(place + 1) };
  }

  #describePassers({ passedBy, recipients: missing }: Row): Passer[] {
    return passedBy.map((one) => {
      const { keys, phase, dueAtMs, unconfirmed, recipients } = one;
      const hasReachedSome =
        recipients !== null && !missing?.every((to) => recipients.includes(to));
      return {
        keys,
        isSending: isWaiting(one) && phase === 'sending' && dueAtMs > this.#clock(),
        hasArrived: isDelivered(one) || unconfirmed > 0 || hasReachedSome,
      };
    });
  }
}
