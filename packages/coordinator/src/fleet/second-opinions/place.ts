/** What Globalping and the functions have in common: a question, a budget, and a connection that may fail. */
import { OutboundError, type OutboundRequest, type Reply } from '@trustmonitor/outbound';
import { cleanText, formatTimestamp, type OwnView, type Uuid7 } from '@trustmonitor/protocol';
import type { Opinion } from '@trustmonitor/quorum';
import { withTimeLimit } from '@trustmonitor/timeouts';
import type { ScheduledMonitor } from '../../core/rounds/scheduler.ts';
import type { Clock } from '../../platform/runtime/clock.ts';
import type { PlaceId } from './borrowed-table.ts';
import { Budget } from './budget.ts';
import { outside } from '../../platform/runtime/outside.ts';

const MAX_REPLY_BYTES = 2_097_152;
const REACH_MS = 3_000;
/** Something outside has answered: with a refusal, or with a certificate, as one that a wrong clock makes invalid. */
const ANSWERED = /^(?:ECONNREFUSED$|ERR_SSL_)|CERT|SIGNATURE/;

export interface Question {
  readonly scheduled: ScheduledMonitor;
  readonly round: Uuid7;
  readonly own: OwnView;
  /** A failure that no place has looked at lately. */
  readonly isFirstLook: boolean;
  /** Aborts when the round stops waiting. */
  readonly signal: AbortSignal;
}

export interface Answer {
  readonly relayed: Opinion['relayed'];
  /** Why it cast no vote; null if it did. */
  readonly why: string | null;
}

export interface PlaceDeps {
  readonly clock: Clock;
  /** Called whenever the place has answered, with any status. */
  readonly onReached: (id: PlaceId) => void;
}

export interface Answered {
  readonly status: number;
  readonly header: Reply['header'];
  readonly body: Buffer;
}

export abstract class BorrowedPlace<Deps extends PlaceDeps = PlaceDeps> {
  readonly id: PlaceId;
  protected readonly deps: Deps;
  protected readonly budget: Budget;
  #last: { readonly atMs: number; readonly problem: string | null } | null = null;
  #reaching: Promise<boolean> | null = null;

  constructor(id: PlaceId, perHour: number, deps: Deps) {
    this.id = id;
    this.deps = deps;
    this.budget = new Budget(perHour, deps.clock);
  }

  /** Rejects with the reason why there is no answer. */
  abstract ask(question: Question): Promise<Answer>;

  /** A request that costs nothing. Rejects with the reason why the place cannot be used. */
  abstract greet(signal: AbortSignal): Promise<void>;

  get use() {
    const last = this.#last;
    const lastAskedAt = last === null ? null : formatTimestamp(last.atMs);
    return { lastAskedAt, lastProblem: last?.problem ?? null, budget: this.budget.left };
  }

  /** Whether anything answers there. Callers share one request. */
  reach(stopping: AbortSignal): Promise<boolean> {
    this.#reaching ??= withTimeLimit(REACH_MS, stopping, (signal) => this.greet(signal))
      .then(
        () => true,
        (error: unknown) => !(error instanceof Unreachable) || hasAnswered(error.cause),
      )
      .finally(() => (this.#reaching = null));
    return this.#reaching;
  }

  /** Throws `Unreachable` if there is no complete answer. */
  protected async send(url: string, request: OutboundRequest): Promise<Answered> {
    let reply: Reply;
    let body: Buffer;
    try {
      reply = await outside.setting.request(url, request);
      body = await reply.start(MAX_REPLY_BYTES);
    } catch (error) {
      throw new Unreachable(this.#note(`it cannot be reached (${reasonOf(error)})`), {
        cause: error,
      });
    }
    this.#note(null);
    this.deps.onReached(this.id);
    return { status: reply.status, header: (name) => reply.header(name), body };
  }

  /** An error that is also shown as the place's last problem. */
  protected problem(what: string): Error {
    return new Error(this.#note(cleanText(what.slice(0, 300))));
  }

  #note<T extends string | null>(problem: T): T {
    this.#last = { atMs: this.deps.clock(), problem };
    return problem;
  }
}

export class Unreachable extends Error {}

const hasAnswered = (cause: unknown): boolean =>
  cause instanceof OutboundError && ANSWERED.test(cause.code);

export const OVER_BUDGET = 'its budget is spent for now';

export const reasonOf = (error: unknown): string =>
  error instanceof Error ? error.message : String(error);

/** Undefined for what is not JSON. */
export function jsonOf({ body }: Answered): unknown {
  try {
    return JSON.parse(body.toString()) as unknown;
  } catch {
    return undefined;
  }
}
