/** A proxy between the coordinator and PostgreSQL that disconnects at the worst moment. */
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';

/** A simple query on the wire: `Q`, its length, its text, NUL. */
const COMMIT = Buffer.concat([Buffer.from('Q'), Buffer.of(0, 0, 0, 11), Buffer.from('commit\0')]);
/** The statement that is a whole commit. */
export const STEADY_COMMIT = 'whole_of_transaction';

export interface PostgresProxy {
  /** URL to give to the coordinator. */
  readonly url: string;
  /** Number of successful commits whose response was dropped. */
  readonly swallowed: number;
  /**
   * Lets the next transaction with a statement containing `text` commit, then drops the response
   * and closes the connection.
   */
  loseCommitAnswerAfter(text: string): void;
  /** The same, but the connection stays open and silent. */
  silenceCommitAnswerAfter(text: string): void;
  /**
   * Silently black-holes all open connections, like a firewall that has lost their state. New
   * connections work.
   */
  forget(): void;
  /** Black-holes the next connection that sends `text`, from that statement on. */
  forgetAt(text: string): void;
  /** Blocks all connections until `restore`. */
  cut(): void;
  restore(): void;
  close(): Promise<void>;
}

export async function startPostgresProxy(target: string): Promise<PostgresProxy> {
  const { hostname, port } = new URL(target);
  const sockets = new Set<Socket>();
  const forgotten = new Set<Socket>();
  let suspect: { readonly text: string; readonly isSilent: boolean } | null = null;
  let fatal: string | null = null;
  let swallowed = 0;
  let isCut = false;
  let isClosing = false;
  const server = createServer((client) => {
    if (isCut) {
      client.destroy();
      return;
    }
    const upstream = connect(Number(port), hostname);
    let suspected: typeof suspect = null;
    let losing = false;
    for (const socket of [client, upstream]) {
      sockets.add(socket);
      socket.on('error', () => undefined);
      socket.on('close', () => {
        sockets.delete(socket);
        client.destroy();
        // Hide the disconnect from the server too.
        if (isClosing || !forgotten.has(client)) upstream.destroy();
      });
    }
    client.on('data', (data) => {
      if (fatal !== null && data.includes(fatal)) {
        fatal = null;
        forgotten.add(client);
      }
      if (forgotten.has(client)) return;
      if (suspect !== null && data.includes(suspect.text)) {
        suspected = suspect;
        suspect = null;
      }
      if (suspected !== null && (data.includes(COMMIT) || data.includes(STEADY_COMMIT)))
        losing = true;
      upstream.write(data);
    });
    upstream.on('data', (data) => {
      if (forgotten.has(client)) return;
      if (!losing) {
        client.write(data);
        return;
      }
      // PostgreSQL has committed. Drop its response.
      swallowed += 1;
      if (suspected?.isSilent === true) forgotten.add(client);
      else client.destroy();
    });
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = new URL(target);
  url.port = String((server.address() as AddressInfo).port);
  return {
    url: url.href,
    get swallowed() {
      return swallowed;
    },
    loseCommitAnswerAfter: (text) => (suspect = { text, isSilent: false }),
    silenceCommitAnswerAfter: (text) => (suspect = { text, isSilent: true }),
    forget() {
      for (const socket of sockets) forgotten.add(socket);
    },
    forgetAt: (text) => (fatal = text),
    cut() {
      isCut = true;
      for (const socket of sockets) socket.destroy();
    },
    restore: () => (isCut = false),
    async close() {
      isCut = true;
      isClosing = true;
      for (const socket of sockets) socket.destroy();
      server.close();
      await once(server, 'close');
    },
  };
}
