/** Faults that the proxy can inject, with toxiproxy's names and semantics. */
export interface Toxics {
  /** Delays all data, preserving its order. */
  readonly latency?: { readonly latencyMs: number; readonly jitterMs?: number };
  readonly bandwidth?: { readonly bytesPerSecond: number };
  /**
   * Nothing gets through. After `timeoutMs` the connection is closed; with 0 it is a black hole, and
   * buffered data arrives once the toxic is removed, as with TCP retransmission.
   */
  readonly timeout?: { readonly timeoutMs: number };
  /** Small pieces, each written separately, with a pause between them. */
  readonly slicer?: { readonly bytes: number; readonly delayMs?: number };
  /** Closes the connection after this many bytes in total in this direction. */
  readonly limitData?: { readonly bytes: number };
  /** The connection is reset (RST) after `timeoutMs`, open or not. */
  readonly resetPeer?: { readonly timeoutMs: number };
}

/** `upstream` is from the client to the server, as in toxiproxy. */
export type Direction = 'upstream' | 'downstream';

/** The toxics of one direction, with change listeners. */
export class ToxicSet {
  #toxics: Toxics = {};
  readonly #waiting = new Set<() => void>();

  get current(): Toxics {
    return this.#toxics;
  }

  set(toxics: Toxics): void {
    this.#toxics = toxics;
    for (const tell of [...this.#waiting]) tell();
  }

  /** Registers a change listener, and returns a function that removes it. */
  onChange(tell: () => void): () => void {
    this.#waiting.add(tell);
    return () => this.#waiting.delete(tell);
  }
}
