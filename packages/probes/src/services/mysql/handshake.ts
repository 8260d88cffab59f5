/**
 * The start of MySQL's protocol, and how to leave it. A server counts each handshake that is broken off, and after
 * `max_connect_errors` it blocks every client of that machine. It does not count a refused login.
 */
import type { Socket } from 'node:net';
import type { Run } from '../../run.ts';
import { notProtocol } from '../frame.ts';
import { askAside, judgeHealth } from '../health.ts';
import { Wire } from '../wire.ts';

const [OK, GREETING, SWITCH, ERROR] = [0, 10, 0xfe, 0xff];
const [QUIT, HOST_IS_BLOCKED] = [1, 1129];
const CLIENT_SSL = 0x800;
/** LONG_PASSWORD, CONNECT_WITH_DB, PROTOCOL_41, SECURE_CONNECTION, PLUGIN_AUTH and CONNECT_ATTRS. */
const CAPABILITIES = 0x18_8209;
/** utf8mb4_unicode_ci, as in the library's request for TLS. MySQL requires the same after it. */
const UTF8 = 224;
/** No real account, which failed logins could lock. */
const NOBODY = 'trustmonitor-port-check';

type Greeting =
  | { readonly offersTls: boolean; readonly isMariadb: boolean }
  | { readonly errno: number; readonly words: string };

/** 3306, and the ports that further servers and containers usually get, such as 3307 and 13306. */
const isMysqlPort = (port: number): boolean => /330[6-9]$/.test(String(port));

const beginsGreeting = (head: Buffer): boolean =>
  head[2] === 0 && head[3] === 0 && (head[4] === GREETING || head[4] === ERROR);

export async function peekAtGreeting(wire: Wire): Promise<Greeting> {
  const head = await wire.peek(5);
  if (!beginsGreeting(head)) throw notProtocol('MySQL’s');
  const packet = (await wire.peek(4 + head.readUIntLE(0, 3))).subarray(4);
  if (packet.length < 4) throw notProtocol('MySQL’s');
  if (packet[0] === ERROR) {
    return {
      errno: packet.readUInt16LE(1),
      words: packet.toString('utf8', 3).replace(/^#\w{5}/, ''),
    };
  }
  const versionEnd = packet.indexOf(0);
  // After the version come the connection's id, eight bytes of the challenge, and a filler.
  const flagsAt = versionEnd + 14;
  if (versionEnd < 0 || packet.length < flagsAt + 2) throw notProtocol('MySQL’s');
  return {
    offersTls: (packet.readUInt16LE(flagsAt) & CLIENT_SSL) !== 0,
    isMariadb: packet.subarray(0, versionEnd).includes('MariaDB'),
  };
}

/** Ends the handshake by a login without a password. Without TLS, the greeting is still unread. */
export async function takeLeave(wire: Wire, isSecure: boolean): Promise<void> {
  if (!isSecure) await receive(wire);
  const head = Buffer.alloc(32);
  head.writeUInt32LE(CAPABILITIES | (isSecure ? CLIENT_SSL : 0));
  head.writeUInt8(UTF8, 8);
  send(
    wire,
    isSecure ? 2 : 1,
    Buffer.concat([head, Buffer.from(`${NOBODY}\0\0\0mysql_native_password\0\0`)]),
  );
  let reply = await receive(wire);
  // A server may switch to its default plugin, and then to the one that it makes up for an unknown user.
  for (let switches = 0; switches < 2 && reply.body[0] === SWITCH; switches += 1) {
    send(wire, reply.id + 1, Buffer.alloc(reply.body.includes('client_ed25519') ? 64 : 0));
    reply = await receive(wire);
  }
  if (reply.body[0] === OK) send(wire, 0, Buffer.from([QUIT]));
}

/** For a check of a port that has sent nothing. It waits for a greeting only where one is likely. */
export async function leaveIfMysql(
  run: Run,
  socket: Socket,
  port: number,
  received: Buffer = Buffer.alloc(0),
): Promise<void> {
  if (received.length === 0 ? !isMysqlPort(port) : !beginsGreeting(received)) return;
  const found = await askAside(run, async () => {
    const wire = new Wire(run, socket.resume(), received);
    const greeting = await peekAtGreeting(wire);
    if ('errno' in greeting) return greeting.errno === HOST_IS_BLOCKED ? greeting : null;
    await takeLeave(wire, false);
    return null;
  });
  judgeHealth(run, found);
}

function send(wire: Wire, id: number, body: Buffer): void {
  wire.send(Buffer.concat([Buffer.from([body.length, 0, 0, id]), body]));
}

async function receive(wire: Wire): Promise<{ readonly id: number; readonly body: Buffer }> {
  const head = await wire.read(4);
  return { id: head.readUInt8(3), body: await wire.read(head.readUIntLE(0, 3)) };
}
