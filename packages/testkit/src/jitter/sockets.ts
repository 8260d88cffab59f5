/**
 * Delays the traffic of this process with PostgreSQL and the broker. It hooks the sockets instead of adding a proxy,
 * so it costs no second connection, changes no URL, and reaches servers that the product starts itself.
 */
import { Socket } from 'node:net';
import { setTimeout } from 'node:timers';

/** The delay of each chunk of one connection, in milliseconds. */
interface Pace {
  sent(chunk: unknown): number;
  received(): number;
}

/** Each returns the next delay, in milliseconds. */
export interface SocketDelays {
  database(delayed: 'statement' | 'commit'): number;
  broker(client: string): number;
}

const POSTGRES_3_0 = 0x3_00_00;
const COMMIT = Buffer.from('Q\0\0\0\x0bcommit\0');
/** The coordinator's statement that is a whole commit. */
const STEADY_COMMIT = 'whole_of_transaction';

/** Returns a function that leaves new connections alone again. */
export function delaySockets(delays: SocketDelays): () => void {
  // eslint-disable-next-line @typescript-eslint/unbound-method
  const write = Socket.prototype._write;
  const seen = new WeakSet<Socket>();
  Socket.prototype._write = function (this: Socket, chunk: unknown, encoding, done) {
    write.call(this, chunk, encoding, done);
    if (seen.has(this)) return;
    seen.add(this);
    const pace = Buffer.isBuffer(chunk) ? recognize(chunk, delays) : null;
    if (pace === null) return;
    delayWrites(this, pace);
    delayReads(this, pace);
  };
  return () => {
    Socket.prototype._write = write;
  };
}

/** A client's first bytes tell its protocol and its name. */
function recognize(first: Buffer, delays: SocketDelays): Pace | null {
  const start = first.toString('latin1', 0, 4_096);
  if (start.startsWith('CONNECT {')) {
    const client = /"name":"([^"]*)"/.exec(start)?.[1] ?? '';
    return paceMessages(() => delays.broker(client));
  }
  const isPostgres = first.length > 8 && first.readUInt32BE(4) === POSTGRES_3_0;
  // A test's own statements stay quick, so that one that reads too early does.
  const isProduct = start.includes('application_name\0trustmonitor');
  return isPostgres && isProduct ? paceStatements(delays) : null;
}

function paceMessages(next: () => number): Pace {
  // The handshake, which the first answer ends, has a short deadline.
  let isConnected = false;
  return {
    sent: () => (isConnected ? next() : 0),
    received() {
      if (isConnected) return next();
      isConnected = true;
      return 0;
    },
  };
}

/** A commit is delayed twice: before others can see it, and then before its sender knows. */
function paceStatements(delays: SocketDelays): Pace {
  let isCommitting = false;
  return {
    sent(chunk) {
      isCommitting =
        Buffer.isBuffer(chunk) && (COMMIT.equals(chunk) || chunk.includes(STEADY_COMMIT));
      return delays.database(isCommitting ? 'commit' : 'statement');
    },
    received: () => (isCommitting ? delays.database('commit') : 0),
  };
}

/** A stream starts no write before the last one is done, which keeps their order. */
function delayWrites(socket: Socket, pace: Pace): void {
  const [write, writev] = [socket._write.bind(socket), socket._writev?.bind(socket)];
  const after = (delayMs: number, send: () => void): void => {
    if (delayMs === 0) send();
    else setTimeout(send, delayMs);
  };
  socket._write = (chunk: unknown, encoding, done) =>
    after(pace.sent(chunk), () => write(chunk, encoding, done));
  socket._writev = (chunks, done) =>
    after(pace.sent(chunks[0]?.chunk), () => writev?.(chunks, done));
}

/** What arrives during a delay, the end of the stream included, queues behind it. */
function delayReads(socket: Socket, pace: Pace): void {
  const push = socket.push.bind(socket);
  const held: unknown[] = [];
  const release = (): void => {
    for (const chunk of held.splice(0)) if (!socket.destroyed) push(chunk);
  };
  socket.push = (chunk: unknown) => {
    if (held.length === 0) {
      const delayMs = chunk === null ? 0 : pace.received();
      if (delayMs === 0) return push(chunk);
      setTimeout(release, delayMs);
    }
    held.push(chunk);
    return true;
  };
}
