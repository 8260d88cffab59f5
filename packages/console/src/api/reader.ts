/**
 * Reloads one resource on demand, one read at a time.
 *
 * Idle: `again` starts a read. Reading: `again` marks the result as stale; the read completes and is
 * delivered, then exactly one more follows. So a slow read finishes even under constant events.
 * Stopped: the read is aborted and nothing more is delivered.
 */
export type Read<T> = (signal: AbortSignal) => Promise<T>;

interface Listener<T> {
  readonly onData: (data: T) => void;
  readonly onError: (error: unknown) => void;
}

export class Reader<T> {
  readonly #read: Read<T>;
  readonly #listener: Listener<T>;
  readonly #stop = new AbortController();
  #isReading = false;
  #isStale = false;

  constructor(read: Read<T>, listener: Listener<T>) {
    this.#read = read;
    this.#listener = listener;
  }

  again(): void {
    this.#isStale = true;
    if (!this.#isReading) void this.#readOn();
  }

  stop(): void {
    this.#stop.abort();
  }

  async #readOn(): Promise<void> {
    const { signal } = this.#stop;
    const { onData, onError } = this.#listener;
    this.#isReading = true;
    while (this.#isStale && !signal.aborted) {
      this.#isStale = false;
      try {
        const data = await this.#read(signal);
        if (!this.#stop.signal.aborted) onData(data);
      } catch (error) {
        if (!this.#stop.signal.aborted) onError(error);
      }
    }
    this.#isReading = false;
  }
}
