/** The results of test runs. Agents send them unsigned in keepalives, so they reach neither the database nor the log. */
import { isOneOff, type Keepalive, type Result } from '@trustmonitor/protocol';
import type { KeyRings } from '../../core/keys/keyrings.ts';
import { readUnsigned } from '../../core/votes/unsigned.ts';

type Listener = (result: Result) => void;

export class TestRunInbox {
  readonly #keyRings: Pick<KeyRings, 'ring'>;
  readonly #listeners = new Map<string, Listener>();

  constructor(keyRings: Pick<KeyRings, 'ring'>) {
    this.#keyRings = keyRings;
  }

  listen(run: string, listener: Listener): Disposable {
    this.#listeners.set(run, listener);
    return { [Symbol.dispose]: () => void this.#listeners.delete(run) };
  }

  /** Every coordinator gets every keepalive, also for the runs of the others. */
  take(keepalive: Keepalive, nowMs: number): void {
    if (this.#listeners.size === 0) return;
    const voter = this.#keyRings.ring.voters().find(({ agent }) => agent === keepalive.agent);
    if (voter === undefined) return;
    for (const { result } of readUnsigned(keepalive, voter.region, nowMs))
      if (isOneOff(result)) this.#listeners.get(result.round)?.(result);
  }
}
