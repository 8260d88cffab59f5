/** A firewall that resets a TLS connection whose ClientHello needs more than one packet. */
import { connect, createServer } from 'node:net';
import { listen, LOOPBACK, type Target } from './target.ts';

const HANDSHAKE_RECORD = 22;
const PACKET_BYTES = 1_400;

/** Leads to `port`. Plain text may come before the handshake, as with STARTTLS. */
export function startSmallHelloFront(port: number): Promise<Target> {
  return listen(
    createServer((client) => {
      const server = connect(port, LOOPBACK).on('error', () => client.destroy());
      let hasHello = false;
      client.on('error', () => undefined).on('close', () => server.destroy());
      client.on('data', (bytes: Buffer) => {
        const isHello = !hasHello && bytes[0] === HANDSHAKE_RECORD;
        hasHello ||= isHello;
        if (isHello && bytes.readUInt16BE(3) > PACKET_BYTES) client.resetAndDestroy();
        else server.write(bytes);
      });
      server.pipe(client);
    }),
  );
}
