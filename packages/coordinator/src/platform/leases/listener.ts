/** Receives what `notify` sends, on a dedicated connection. */
import { Connector, type DatabaseAddress } from '../store/connector.ts';
import { asFault } from '../store/faults.ts';
import { CHANNEL_NAMES, CHANNELS, findChannel, type Channel } from '../store/notifications.ts';

const TIMEOUT_MS = 5_000;

export interface Listener {
  /** False once the connection is lost. */
  readonly isOpen: boolean;
  /** False behind a pooler. It then receives nothing. */
  readonly isDirect: boolean;
  close(): Promise<void>;
}

/** Throws `postgres.unavailable`. */
export async function openListener(
  address: DatabaseAddress,
  onNotice: (channel: Channel, payload: string) => void,
  onLost?: () => void,
): Promise<Listener> {
  const client = await new Connector(address).openClient({
    connectionTimeoutMillis: TIMEOUT_MS,
    query_timeout: TIMEOUT_MS,
    // Otherwise an idle connection never detects that it is dead.
    keepAlive: true,
    keepAliveInitialDelayMillis: 5_000,
    application_name: 'trustmonitor-coordinator',
  });
  let isClosed = false;
  const lose = (): void => {
    if (isClosed) return;
    isClosed = true;
    onLost?.();
    client.end().catch(() => undefined);
  };
  client.on('error', lose);
  client.on('end', lose);
  client.on('notification', ({ channel, payload }) => {
    const found = findChannel(channel);
    if (found !== undefined) onNotice(found, payload ?? '');
  });
  let isDirect: boolean;
  try {
    const { rows } = await client.query<{ pid: number }>('select pg_backend_pid() as pid');
    isDirect = 'processID' in client && client.processID === rows[0]?.pid;
    // A pooler would leave the subscription on a session that others use, and log each notification as a fault.
    for (const name of isDirect ? CHANNEL_NAMES : [])
      await client.query(`listen ${CHANNELS[name]}`);
  } catch (error) {
    lose();
    throw asFault(error);
  }
  return {
    isDirect,
    get isOpen() {
      return !isClosed;
    },
    async close() {
      isClosed = true;
      await client.end();
    },
  };
}
