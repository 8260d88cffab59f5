/** A name server that answers by who asks (RFC 1035), over UDP. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { isIP } from 'node:net';

/** The name's addresses, or how the server fails. */
export type NameAnswer = readonly string[] | 'nxdomain' | 'servfail' | 'refused' | 'silence';

export interface NameServer {
  /** `address:port` */
  readonly server: string;
  close(): void;
}

const HEADER_BYTES = 12;
const FLAGS_ANSWER = 0x8180;
const RCODES = { servfail: 2, nxdomain: 3, refused: 5 };
/** By record type: A and AAAA. */
const FAMILIES: Readonly<Record<number, number>> = { 1: 4, 28: 6 };

export async function startNameServer(
  answer: (name: string, caller: string) => NameAnswer,
  { host = '127.0.0.1', port = 0 } = {},
): Promise<NameServer> {
  const socket = createSocket('udp4', (query, peer) => {
    const found = answer(nameIn(query), peer.address);
    // The route to the caller may be gone.
    if (found !== 'silence')
      socket.send(replyTo(query, found), peer.port, peer.address, () => undefined);
  });
  await once(socket.bind(port, host), 'listening');
  return { server: `${host}:${socket.address().port}`, close: () => void socket.close() };
}

/** The command prefix that runs a program with this file as its /etc/resolv.conf. */
export function withResolver(path: string): string[] {
  const script = 'mount --bind "$1" /etc/resolv.conf && shift && exec "$@"';
  return ['unshare', '--mount', 'sh', '-c', script, 'sh', path];
}

function nameIn(query: Buffer): string {
  const labels: string[] = [];
  for (let at = HEADER_BYTES; query.readUInt8(at) > 0; at += query.readUInt8(at) + 1) {
    labels.push(query.toString('ascii', at + 1, at + 1 + query.readUInt8(at)));
  }
  return labels.join('.').toLowerCase();
}

function replyTo(query: Buffer, found: Exclude<NameAnswer, 'silence'>): Buffer {
  const end = query.indexOf(0, HEADER_BYTES) + 5;
  const type = query.readUInt16BE(end - 4);
  const isError = typeof found === 'string';
  const records = (isError ? [] : found)
    .filter((address) => isIP(address) === FAMILIES[type])
    .map(bytesOf)
    .map((data) =>
      Buffer.from([0xc0, HEADER_BYTES, 0, type, 0, 1, 0, 0, 0, 0, 0, data.length, ...data]),
    );
  const head = Buffer.from(query.subarray(0, end));
  head.writeUInt16BE(FLAGS_ANSWER | (isError ? RCODES[found] : 0), 2);
  head.writeUInt16BE(records.length, 6);
  head.writeUInt32BE(0, 8);
  return Buffer.concat([head, ...records]);
}

function bytesOf(address: string): Buffer {
  if (isIP(address) === 4) return Buffer.from(address.split('.').map(Number));
  const [head = '', tail = ''] = address.split('::').map((half) =>
    half
      .split(':')
      .map((group) => group.padStart(4, '0'))
      .join(''),
  );
  return Buffer.from(head + tail.padStart(32 - head.length, '0'), 'hex');
}
