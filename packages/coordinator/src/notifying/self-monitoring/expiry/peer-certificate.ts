/** Reads a server's certificate: over HTTPS, or after the NATS or PostgreSQL greeting. */
import { X509Certificate } from 'node:crypto';
import { isIP, type Socket } from 'node:net';
// oxlint-disable-next-line no-restricted-imports -- It only secures a socket that is open.
import { connect as connectTls, type DetailedPeerCertificate } from 'node:tls';
import { OUTBOUND_HANDSHAKE } from '@trustmonitor/outbound';
import { outside } from '../../../platform/runtime/outside.ts';

const LIMIT_MS = 5_000;

export type Greeting = 'none' | 'nats' | 'postgres';

export interface Peer {
  readonly host: string;
  readonly port: number;
  readonly greeting: Greeting;
}

/** A server's chain, which is not verified; null without TLS. Rejects on timeout. */
export async function certificateChain({
  host,
  port,
  greeting,
}: Peer): Promise<X509Certificate[] | null> {
  const socket = await outside.setting.connect(host, port);
  // Aborts any of the waits below.
  const limit = setTimeout(() => socket.destroy(new Error('no answer in time')), LIMIT_MS);
  try {
    if (!(await GREETINGS[greeting](socket))) return null;
    return await readChain(socket, host);
  } finally {
    clearTimeout(limit);
    socket.destroy();
  }
}

function readChain(socket: Socket, host: string): Promise<X509Certificate[]> {
  return new Promise((resolve, reject) => {
    const name = isIP(host) === 0 ? { servername: host } : {};
    const secure = connectTls(
      { ...OUTBOUND_HANDSHAKE, socket, rejectUnauthorized: false, ...name },
      () => {
        resolve(
          chainOf(secure.getPeerCertificate(true)).map(({ raw }) => new X509Certificate(raw)),
        );
      },
    );
    secure.once('error', reject);
    socket.once('error', reject);
    socket.once('close', () => reject(new Error('the connection was closed')));
  });
}

/** A root certificate is its own issuer. */
function chainOf(first: DetailedPeerCertificate): DetailedPeerCertificate[] {
  const chain = [first];
  for (let next = first.issuerCertificate; next !== chain.at(-1); next = next.issuerCertificate) {
    // Missing if the server sends only its own certificate.
    if ((next as DetailedPeerCertificate | undefined) === undefined) break;
    chain.push(next);
  }
  return chain;
}

/** Resolve to whether TLS can begin. */
const GREETINGS: Readonly<Record<Greeting, (socket: Socket) => Promise<boolean>>> = {
  none: () => Promise.resolve(true),
  /** https://docs.nats.io/reference/reference-protocols/nats-protocol#info */
  nats: async (socket) =>
    /"tls_(required|available)":\s*true/.test(await readUntil(socket, '\r\n')),
  /** https://www.postgresql.org/docs/current/protocol-flow.html#PROTOCOL-FLOW-SSL */
  postgres: async (socket) => {
    const request = Buffer.alloc(8);
    request.writeInt32BE(8, 0);
    request.writeInt32BE(80_877_103, 4);
    socket.write(request);
    return (await readUntil(socket, '')) === 'S';
  },
};

/** Reads until `end` appears, or the first packet if `end` is empty. */
function readUntil(socket: Socket, end: string): Promise<string> {
  return new Promise((resolve, reject) => {
    let text = '';
    const take = (chunk: Buffer): void => {
      text += chunk.toString('latin1');
      if (!text.includes(end)) return;
      socket.off('data', take);
      // What follows belongs to TLS.
      socket.pause();
      resolve(text);
    };
    socket.on('data', take);
    socket.once('error', reject);
    socket.once('close', () => reject(new Error('the connection was closed')));
  });
}
