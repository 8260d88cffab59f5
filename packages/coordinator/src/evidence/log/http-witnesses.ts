/**
 * Public witnesses of the policy, asked over HTTP (https://c2sp.org/tlog-witness). All at once, each
 * with a deadline and at most one request in progress; one that fails is left alone for a while. The
 * agents on the bus are never waited for by these, nor these by them.
 *
 *     asked -- 200, a signature line ----------> given to the checkpointer
 *     asked -- 409, another size --------------> asked again, from there
 *     asked -- no answer, 5xx, 429 ------------> left alone, twice as long each time
 *     asked -- any other refusal --------------> an alarm, and left alone
 */
import { formatAddCheckpoint } from '@trustmonitor/evidence';
import { timeLimit } from '@trustmonitor/timeouts';
import { boundedBody } from '../bounded-body.ts';
import { consistencyPath } from './proofs.ts';
import type { TaskParts } from '../../lease/periodic-task.ts';

/** A witness that is no agent, and where it answers. */
export interface HttpWitness {
  /** Its name in the policy. */
  readonly name: string;
  readonly url: string;
}

/** A checkpoint as the log signed it. */
export interface Head {
  readonly size: number;
  readonly note: string;
}

const TIMEOUT_MS = 5_000;
const MAX_ANSWER_BYTES = 16 * 1024;
const FIRST_PAUSE_MS = 1_000;
const LONGEST_PAUSE_MS = 60_000;
/** A witness may sign with several keys; ours is among the first lines or nowhere. */
const MAX_LINES = 16;

/** What is known of one witness. */
interface Standing {
  /** Size of the tree that it is thought to know. */
  size: number;
  busy: boolean;
  notBeforeMs: number;
  pauseMs: number;
}

interface Answered {
  readonly status: number;
  readonly body: string;
}

export class HttpWitnesses {
  readonly #parts: TaskParts;
  readonly #standing = new Map<string, Standing>();
  readonly #stop = new AbortController();

  constructor(parts: TaskParts) {
    this.#parts = parts;
  }

  stop(): void {
    this.#stop.abort();
  }

  /** Skips a witness that is busy or backing off. `onLines` receives its cosignatures. */
  async ask(witness: HttpWitness, head: Head, onLines: (lines: string[]) => void): Promise<void> {
    const standing = this.#standingOf(witness);
    const { clock, log } = this.#parts;
    if (standing.busy || clock() < standing.notBeforeMs) return;
    standing.busy = true;
    try {
      const answer = await this.#askTwice(witness, standing, head);
      if (this.#stop.signal.aborted) return;
      if (answer.status === 200) {
        standing.size = head.size;
        standing.pauseMs = 0;
        onLines(linesOf(answer.body));
        return;
      }
      this.#pause(standing);
      const fields = { witness: witness.name, status: answer.status, checkpoint: head.size };
      if (isPassing(answer.status)) {
        log.warn(fields, 'a public witness cannot answer now');
      } else {
        log.error(
          { ...fields, reason: answer.body.slice(0, 300) },
          'a public witness refuses to cosign: the log may have been rolled back or forked',
        );
      }
    } catch (error) {
      if (this.#stop.signal.aborted) return;
      this.#pause(standing);
      log.warn({ err: error, witness: witness.name }, 'a public witness cannot be reached');
    } finally {
      standing.busy = false;
    }
  }

  /** It knows another tree than we thought, as after a restart: then it says which. */
  async #askTwice(witness: HttpWitness, standing: Standing, head: Head): Promise<Answered> {
    const first = await this.#post(witness, Math.min(standing.size, head.size), head);
    const known = /^(0|[1-9]\d{0,15})\n$/.exec(first.body)?.[1];
    // A larger tree than was ever signed, by our own account, is a refusal.
    if (first.status !== 409 || known === undefined || Number(known) > head.size) return first;
    standing.size = Number(known);
    const second = await this.#post(witness, standing.size, head);
    return second.status === 409 ? { ...second, status: 503 } : second;
  }

  async #post({ url }: HttpWitness, oldSize: number, { size, note }: Head): Promise<Answered> {
    const proof = await consistencyPath(this.#parts.database, oldSize, size);
    const response = await fetch(`${url}/add-checkpoint`, {
      method: 'POST',
      // Not followed: whom the log trusts with its heads is for the operator to say.
      redirect: 'manual',
      headers: { 'content-type': 'text/plain; charset=utf-8', 'user-agent': 'TrustMonitor' },
      body: formatAddCheckpoint({ oldSize, proof, note }),
      signal: timeLimit(TIMEOUT_MS, this.#stop.signal),
    });
    const body = await boundedBody(response, MAX_ANSWER_BYTES);
    return { status: response.status, body: body.toString('utf8') };
  }

  #standingOf({ name }: HttpWitness): Standing {
    const standing = this.#standing.get(name) ?? {
      size: 0,
      busy: false,
      notBeforeMs: 0,
      pauseMs: 0,
    };
    this.#standing.set(name, standing);
    return standing;
  }

  #pause(standing: Standing): void {
    standing.pauseMs = Math.min(LONGEST_PAUSE_MS, Math.max(FIRST_PAUSE_MS, standing.pauseMs * 2));
    standing.notBeforeMs = this.#parts.clock() + standing.pauseMs;
  }
}

/** Will pass by itself: overload, or somebody else who asked in between. */
const isPassing = (status: number): boolean => status >= 500 || status === 429;

const linesOf = (body: string): string[] =>
  body
    .split('\n')
    .filter((line) => line !== '')
    .slice(0, MAX_LINES);
