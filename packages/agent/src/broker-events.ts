/** The broker connection, with logging and reconnect listeners. */
import { connectBus, type Bus, type BusOptions, type BusStatus } from '@trustmonitor/bus';
import type { Logger } from 'pino';

export interface Link {
  readonly bus: Bus;
  /** Calls `listener` after each reconnect. */
  onBack(listener: () => void): void;
  /** Reconnects with the newest credential. Never rejects. */
  renew(): Promise<void>;
}

/** At startup, an unreachable broker is logged only after this long. */
const WARN_AFTER_MS = 3_000;

/** Connects, however long it takes. Throws `nats.unavailable` when the broker refuses the key. */
export async function connectLink(options: BusOptions, log: Logger): Promise<Link> {
  const { url } = options;
  const listeners: (() => void)[] = [];
  let wasDisconnected = false;
  /** A deliberate reconnect is not logged. */
  let isRenewing = false;

  function onStatus(status: BusStatus): void {
    switch (status.type) {
      case 'connected':
        if (!isRenewing) log.info({ broker: status.server }, 'connected to the broker');
        isRenewing = false;
        if (wasDisconnected) for (const notify of listeners) notify();
        wasDisconnected = false;
        return;
      case 'disconnected':
        if (!wasDisconnected && !isRenewing)
          log.warn('disconnected from the broker; results stay in the spool');
        wasDisconnected = true;
        return;
      case 'error':
        log.warn({ err: status.error }, 'the broker reports an error');
        return;
      case 'closed':
        return;
    }
  }

  const notice = setTimeout(
    () => log.warn({ broker: url }, 'waiting for the broker'),
    WARN_AFTER_MS,
  );
  try {
    const onRefused = (reason: string): void =>
      log.warn({ broker: url, reason }, `the broker cannot be used: ${reason}`);
    const bus = await connectBus({ ...options, onStatus, onRefused }, Infinity);
    return {
      bus,
      onBack: (listener) => void listeners.push(listener),
      async renew() {
        isRenewing = bus.connected;
        await bus.reconnect();
      },
    };
  } finally {
    clearTimeout(notice);
  }
}
