/** A firewall that wants the whole ClientHello in one packet of a link with an MTU of 1,500. */
import { connect, createServer } from 'node:net';
import { listen, LOOPBACK, type Target } from './target.ts';

const PACKET_BYTES = 1_460;

export interface HelloFilter extends Target {
  /** What it does with a larger one. */
  action: 'pass' | 'reset' | 'drop';
}

/** In front of a port of 127.0.0.1. */
export async function startHelloFilter(
  port: number,
  action: HelloFilter['action'],
  host = LOOPBACK,
): Promise<HelloFilter> {
  const state = { action };
  const firewall = createServer((client) =>
    client.once('data', (hello: Buffer) => {
      const isPassed = state.action === 'pass' || 5 + hello.readUInt16BE(3) <= PACKET_BYTES;
      if (!isPassed) return state.action === 'reset' && client.resetAndDestroy();
      const server = connect(port, LOOPBACK).on('error', () => client.destroy());
      server.write(hello);
      return client
        .on('close', () => server.destroy())
        .pipe(server)
        .pipe(client);
    }),
  );
  const target = await listen(firewall, host);
  return Object.defineProperties(state, Object.getOwnPropertyDescriptors(target)) as HelloFilter;
}
