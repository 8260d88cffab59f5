/** Signals between coordinators. Each leaves with a commit: by NOTIFY, and over the broker (`leases/signal-relay.ts`). */
import type pg from 'pg';

/** `tm_monitor`, `tm_alert` and `tm_change` are sent by table triggers, so every writer fires them. */
export const CHANNELS = {
  /** A monitor was created, changed or deleted. The payload is its id. */
  monitor: 'tm_monitor',
  /** A monitor's state changed, and there are composites. Sent by triggers, with its id. */
  member: 'tm_member',
  /** A monitor needs an immediate round. The payload is its id. */
  hasten: 'tm_hasten',
  /** A check must come alone at a server. The payload is that of `silence-signal.ts`. */
  silence: 'tm_silence',
  /** A coordinator joined, left or released a shard. */
  lease: 'tm_lease',
  /** An alert needs routing, or the routing rules changed. */
  alert: 'tm_alert',
  /** A resting job may have work. The payload is the table that was written, or empty for any. */
  change: 'tm_change',
} as const;

export type Channel = keyof typeof CHANNELS;

export interface Signal {
  /** `change` needs no second way: only a coordinator with a direct listener rests, and it compares versions. */
  readonly channel: Exclude<Channel, 'change'>;
  readonly payload: string;
}

export const CHANNEL_NAMES = Object.keys(CHANNELS) as Channel[];

export const findChannel = (name: string | undefined): Channel | undefined =>
  CHANNEL_NAMES.find((one) => CHANNELS[one] === name);

export function isSignal(value: unknown): value is Signal {
  const { channel, payload } = (value ?? {}) as Record<string, unknown>;
  const isKnown = channel !== 'change' && CHANNEL_NAMES.some((one) => one === channel);
  return isKnown && typeof payload === 'string';
}

export async function notify(
  db: { query(text: string, values: readonly unknown[]): Promise<unknown> },
  channel: Signal['channel'],
  payload: string,
): Promise<void> {
  await db.query('select send_signal($1, $2)', [CHANNELS[channel], payload]);
}

/** SQLSTATE, from `send-signal.sql`. */
const SIGNAL_STATE = 'TM002';

/** The signals of each connection's open transaction. Like NOTIFY, it keeps equal ones once. */
export class PendingSignals {
  readonly #byClient = new WeakMap<pg.ClientBase, Map<string, Signal>>();
  readonly #onCommitted: ((signals: readonly Signal[]) => void) | undefined;

  constructor(onCommitted: ((signals: readonly Signal[]) => void) | undefined) {
    this.#onCommitted = onCommitted;
  }

  /** Call for each new connection. */
  collect(client: pg.ClientBase): void {
    if (this.#onCommitted === undefined) return;
    const pending = new Map<string, Signal>();
    this.#byClient.set(client, pending);
    client.on('notice', ({ code, message, detail: payload = '' }) => {
      const signal = { channel: findChannel(message), payload };
      if (code === SIGNAL_STATE && isSignal(signal)) pending.set(`${message} ${payload}`, signal);
    });
  }

  /** Call after its commit. */
  release(client: pg.ClientBase): void {
    const signals = [...(this.#byClient.get(client)?.values() ?? [])];
    if (signals.length === 0) return;
    this.discard(client);
    this.#onCommitted?.(signals);
  }

  discard(client: pg.ClientBase): void {
    this.#byClient.get(client)?.clear();
  }
}
