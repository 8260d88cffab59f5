/**
 * The event stream, reopened whenever it ends.
 *
 * Connecting: the source has not responded yet, or the browser is reconnecting it. Live: it has
 * responded. Lost: the browser gave up, as it does on any status but 200 (a proxy during a restart,
 * too many listeners); a new source is opened after a delay. `close` stops all of this.
 */
import { LIVE_EVENT_TYPES, type LiveEvent } from '@trustmonitor/protocol';
import { Store } from '../model/store.ts';

/** `reset`: events were missed, so displayed data must be reloaded. */
export type FeedEvent = LiveEvent | { readonly type: 'reset' };
type Listener = (event: FeedEvent) => void;
export type LiveState = 'connecting' | 'live' | 'lost';

/** The subset of `EventSource` that the feed uses. */
export interface Source {
  addEventListener(type: string, listener: (event: { readonly data: string }) => void): void;
  close(): void;
  /** True once the browser has stopped reconnecting. */
  isClosed(): boolean;
}

/** The jitter keeps consoles from reconnecting all at once. */
const RETRY_MS = 5_000;
const JITTER_MS = 2_500;

export class LiveFeed {
  readonly #connect: () => Source;
  readonly #listeners = new Set<Listener>();
  readonly #state = new Store<LiveState>('connecting');
  readonly watch = this.#state.subscribe;
  #source: Source | null = null;
  #timer: ReturnType<typeof setTimeout> | null = null;
  #wasLost = false;
  #isPaused = false;

  constructor(connect: () => Source) {
    this.#connect = connect;
  }

  get state(): LiveState {
    return this.#state.get();
  }

  open(): void {
    if (this.#source !== null || this.#timer !== null) return;
    const source = this.#connect();
    this.#source = source;
    source.addEventListener('open', () => {
      this.#state.set('live');
      // The browser resumes from the last event id, but has none if no event arrived.
      if (this.#wasLost) this.#emit({ type: 'reset' });
      this.#wasLost = false;
    });
    source.addEventListener('error', () => {
      this.#wasLost = true;
      if (!source.isClosed()) this.#state.set('connecting');
      else if (source === this.#source) this.#openLater();
    });
    source.addEventListener('stream.reset', () => this.#emit({ type: 'reset' }));
    for (const type of LIVE_EVENT_TYPES) {
      source.addEventListener(type, ({ data }) => this.#emit(JSON.parse(data) as LiveEvent));
    }
  }

  close(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
    this.#source?.close();
    this.#source = null;
    this.#wasLost = false;
    this.#state.set('connecting');
  }

  /** Closes the stream until `resume`, which triggers a reset. */
  pause(): void {
    this.#isPaused = this.#source !== null || this.#timer !== null;
    this.close();
  }

  resume(): void {
    if (!this.#isPaused) return;
    this.#isPaused = false;
    this.#wasLost = true;
    this.open();
  }

  listen(listener: Listener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  #openLater(): void {
    this.#source?.close();
    this.#source = null;
    this.#state.set('lost');
    this.#timer = setTimeout(
      () => {
        this.#timer = null;
        this.open();
      },
      RETRY_MS + Math.random() * JITTER_MS,
    );
  }

  #emit(event: FeedEvent): void {
    for (const listener of this.#listeners) listener(event);
  }
}
