/**
 * Public witnesses, contacted over HTTP (https://c2sp.org/tlog-witness) in parallel and
 * independently of the agents. Each has a deadline and at most one request in flight.
 *
 *     200 with a signature ----> passed to the checkpointer
 *     409 with another size ---> retried from that size
 *     no response, 5xx, 429 ---> exponential backoff
 *     any other refusal -------> logged as an error, then backoff
 */
import { formatAddCheckpoint } from '@trustmonitor/evidence';
import { timeLimit } from '@trustmonitor/timeouts';
import { boundedBody } from '../../../platform/runtime/bounded-body.ts';
import { consistencyPath } from './proofs.ts';
import { outside } from '../../../platform/runtime/outside.ts';
import type { TaskDeps } from '../../../platform/leases/leader-tasks.ts';

/** A witness that is not an agent. */
export interface HttpWitness {
  /** Its name in the policy. */
  readonly name: string;
  readonly url: string;
}

export interface Head {
  readonly size: number;
  readonly note: string;
}

const TIMEOUT_MS = 5_000;
const MAX_ANSWER_BYTES = 16 * 1024;
const FIRST_PAUSE_MS = 1_000;
const LONGEST_PAUSE_MS = 60_000;
/** A witness may sign with several keys; only the first lines are read. */
const MAX_LINES = 16;

interface WitnessState {
  /** The last tree size that the witness is known to have. */
  size: number;
  busy: boolean;
  notBeforeMs: number;
  pauseMs: number;
}

interface Reply {
  readonly status: number;
  readonly body: string;
}

export class HttpWitnesses {
  readonly #deps: TaskDeps;
  readonly #states = new Map<string, WitnessState>();
  readonly #stop = new AbortController();

  constructor(deps: TaskDeps) {
    this.#deps = deps;
  }

  stop(): void {
    this.#stop.abort();
  }

  /** Skips a witness that is busy or backing off. `onLines` receives its cosignatures. */
  async ask(witness: HttpWitness, head: Head, onLines: (lines: string[]) => void): Promise<void> {
    const state = this.#stateOf(witness);
    const { clock, log } = this.#deps;
    if (state.busy || clock() < state.notBeforeMs) return;
    state.busy = true;
    try {
      const answer = await this.#askTwice(witness, state, head);
      if (this.#stop.signal.aborted) return;
      if (answer.status === 200) {
        state.size = head.size;
        state.pauseMs = 0;
        onLines(linesOf(answer.body));
        return;
      }
      this.#pause(state);
      const fields = { witness: witness.name, status: answer.status, checkpoint: head.size };
      if (isTemporary(answer.status)) {
        log.warn(fields, 'a public witness is temporarily unavailable');
      } else {
        log.error(
          { ...fields, reason: answer.body.slice(0, 300) },
          'a public witness refuses to cosign: the log may have been rolled back or forked',
        );
      }
    } catch (error) {
      if (this.#stop.signal.aborted) return;
      this.#pause(state);
      log.warn({ err: error, witness: witness.name }, 'a public witness cannot be reached');
    } finally {
      state.busy = false;
    }
  }

  /** Retries once if the witness reports a different tree size, as after a restart. */
  async #askTwice(witness: HttpWitness, state: WitnessState, head: Head): Promise<Reply> {
    const first = await this.#post(witness, Math.min(state.size, head.size), head);
    const known = /^(0|[1-9]\d{0,15})\n$/.exec(first.body)?.[1];
    // A witness that has seen a larger tree than ours is refusing.
    if (first.status !== 409 || known === undefined || Number(known) > head.size) return first;
    state.size = Number(known);
    const second = await this.#post(witness, state.size, head);
    return second.status === 409 ? { ...second, status: 503 } : second;
  }

  async #post({ url }: HttpWitness, oldSize: number, { size, note }: Head): Promise<Reply> {
    const proof = await consistencyPath(this.#deps.database, oldSize, size);
    const response = await outside.setting.request(`${url}/add-checkpoint`, {
      method: 'POST',
      headers: { 'content-type': 'text/plain; charset=utf-8' },
      body: formatAddCheckpoint({ oldSize, proof, note }),
      signal: timeLimit(TIMEOUT_MS, this.#stop.signal),
    });
    const body = await boundedBody(response, MAX_ANSWER_BYTES);
    return { status: response.status, body: body.toString('utf8') };
  }

  #stateOf({ name }: HttpWitness): WitnessState {
    return this.#states.getOrInsertComputed(name, () => ({
      size: 0,
      busy: false,
      notBeforeMs: 0,
      pauseMs: 0,
    }));
  }

  #pause(state: WitnessState): void {
    state.pauseMs = Math.min(LONGEST_PAUSE_MS, Math.max(FIRST_PAUSE_MS, state.pauseMs * 2));
    state.notBeforeMs = this.#deps.clock() + state.pauseMs;
  }
}

/** Overload, or a race with another request. */
const isTemporary = (status: number): boolean => status >= 500 || status === 429;

const linesOf = (body: string): string[] =>
  body
    .split('\n')
    .filter((line) => line !== '')
    .slice(0, MAX_LINES);
