/**
 * Carries signals (`store/notifications.ts`) over the broker too, and joins the two ways: a signal counts when its first
 * copy arrives. So neither a pooler, a silent listener nor a lost broker delays it.
 */
import type { Bus } from '@trustmonitor/bus';
import { signalSubject } from '@trustmonitor/protocol';
import { partsOf } from '../runtime/parts.ts';
import { isSignal, type Signal } from '../store/notifications.ts';

/** Far below the broker's limit for a message. */
const SIGNALS_PER_MESSAGE = 2_000;
/** A later copy counts as a signal of its own, which costs one needless check or read. */
const COPY_WITHIN_MS = 2_000;

type Way = 'database' | 'broker';

interface Unpaired {
  readonly way: Way;
  readonly count: number;
  readonly at: number;
}

export class SignalRelay {
  readonly #me: string;
  #bus: Pick<Bus, 'publish'> | null = null;
  #onSignal: ((signal: Signal) => void) | null = null;
  /** The signals that have come one way only, oldest first. */
  readonly #unpaired = new Map<string, Unpaired>();

  constructor(me: string) {
    this.#me = me;
  }

  /** Lasts as long as the bus. */
  connect(bus: Pick<Bus, 'publish' | 'subscribe'>): void {
    this.#bus = bus;
    bus.subscribe(signalSubject, ({ data }) => {
      const { from, signals } = JSON.parse(Buffer.from(data).toString()) as Record<string, unknown>;
      if (from === this.#me || !Array.isArray(signals)) return;
      // A later release may have more channels.
      for (const signal of signals.filter(isSignal)) this.take(signal, 'broker');
    });
  }

  /** Null ends the deliveries. */
  deliverTo(onSignal: ((signal: Signal) => void) | null): void {
    this.#onSignal = onSignal;
  }

  /** For the signals of this coordinator's commits. It needs no broker to hear them itself. */
  readonly send = (all: readonly Signal[]): void => {
    for (const signals of partsOf(all, SIGNALS_PER_MESSAGE))
      this.#bus?.publish(signalSubject, Buffer.from(JSON.stringify({ from: this.#me, signals })));
    for (const signal of all) this.take(signal, 'broker');
  };

  take(signal: Signal, way: Way): void {
    const at = performance.now();
    for (const [key, oldest] of this.#unpaired) {
      if (at - oldest.at < COPY_WITHIN_MS) break;
      this.#unpaired.delete(key);
    }
    const key = `${signal.channel} ${signal.payload}`;
    const known = this.#unpaired.get(key);
    if (known !== undefined && known.way !== way) {
      if (known.count === 1) this.#unpaired.delete(key);
      else this.#unpaired.set(key, { ...known, count: known.count - 1 });
      return;
    }
    // The entry keeps its age, so that a way that was dead for long swallows nothing when it is back.
    this.#unpaired.set(key, { way, count: (known?.count ?? 0) + 1, at: known?.at ?? at });
    this.#onSignal?.(signal);
  }
}
