/** A relay on loopback that delays a server's answers, and counts the round trips that its clients wait for. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { freePort } from '@trustmonitor/testkit/targets';
import { onTestFinished } from 'vitest';

const HOST = '127.0.0.1';

interface Settings {
  readonly delayMs?: number;
  readonly port?: number;
  /** The address that the server sees. */
  readonly from?: string;
}

export async function startLink(to: number, { delayMs = 0, port, from = HOST }: Settings) {
  const link = { port: port ?? (await freePort()), roundTrips: 0 };
  const closers: (() => unknown)[] = [];
  onTestFinished(() => closers.forEach((close) => close()));
  /** `askedAfter`: the round trips that had ended when the client last spoke. */
  const answer = (askedAfter: number, deliver: () => void): void => {
    const timer = setTimeout(() => {
      link.roundTrips = Math.max(link.roundTrips, askedAfter + 1);
      deliver();
    }, delayMs);
    closers.push(() => clearTimeout(timer));
  };
  const tcp = createServer({ noDelay: true }, (client) => {
    const server = connect({ host: HOST, port: to, localAddress: from, noDelay: true });
    let askedAfter = link.roundTrips;
    client.on('data', () => (askedAfter = link.roundTrips)).pipe(server);
    server.on('data', (data) => answer(askedAfter, () => client.write(data)));
    server.on('close', () => setTimeout(() => client.end(), delayMs));
    for (const socket of [client, server]) {
      socket.on('error', () => server.destroy());
      closers.push(() => socket.destroy());
    }
  });
  const udp = createSocket('udp4', (request, client) => {
    const askedAfter = link.roundTrips;
    const server = createSocket('udp4', (data) =>
      answer(askedAfter, () => udp.send(data, client.port, HOST)),
    );
    server.send(request, to, HOST);
    closers.push(() => server.close());
  });
  closers.push(() => [tcp.close(), udp.close()]);
  await Promise.all([
    once(tcp.listen(link.port, HOST), 'listening'),
    once(udp.bind(link.port, HOST), 'listening'),
  ]);
  return link;
}
