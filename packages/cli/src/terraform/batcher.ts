/** Answers the calls that are waiting at the same time with one request. */
import { isTrustMonitorError } from '@trustmonitor/protocol';
import { setTimeout as sleep } from 'node:timers/promises';

/** Terraform's parallel calls arrive within about this time. */
const GATHER_MS = 5;

interface Waiting<In, Out> {
  readonly input: In;
  readonly resolve: (output: Out | Promise<Out>) => void;
}

export class Batcher<In, Out> {
  readonly #request: (inputs: readonly In[]) => Promise<Out[]>;
  readonly #waiting: Waiting<In, Out>[] = [];
  #isRunning = false;

  /** `request` returns one output for each input, in their order. */
  constructor(request: (inputs: readonly In[]) => Promise<Out[]>) {
    this.#request = request;
  }

  add(input: In): Promise<Out> {
    return new Promise((resolve) => {
      this.#waiting.push({ input, resolve });
      if (!this.#isRunning) void this.#drain();
    });
  }

  async #drain(): Promise<void> {
    this.#isRunning = true;
    while (this.#waiting.length > 0) {
      await sleep(GATHER_MS);
      const batch = this.#waiting.splice(0);
      const outputs = this.#request(batch.map(({ input }) => input));
      for (const [i, { input, resolve }] of batch.entries()) {
        const alone = async (error: unknown) => {
          if (batch.length === 1 || isTrustMonitorError(error, 'api.unreachable')) throw error;
          // One invalid input fails them all.
          return (await this.#request([input]))[0] as Out;
        };
        resolve(outputs.then((all) => all[i] as Out, alone));
      }
      await outputs.catch(() => undefined);
    }
    this.#isRunning = false;
  }
}
