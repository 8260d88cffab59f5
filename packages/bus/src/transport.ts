/**
 * The NATS client with our connection racing. It has no option for a dialer, so this replaces one
 * method of its transport; the client's version is pinned for that reason.
 */
import { isIP, type Socket } from 'node:net';
import type { ConnectionOptions, NatsConnection } from '@nats-io/transport-node';
import {
  NatsConnectionImpl,
  setTransportFactory,
} from '@nats-io/transport-node/lib/nats-base-client.js';
import { NodeTransport } from '@nats-io/transport-node/lib/node_transport.js';
import { connectTcp } from '@trustmonitor/outbound';

class RacingTransport extends NodeTransport {
  override async dial({ hostname, port }: { hostname: string; port: number }): Promise<Socket> {
    const host = hostname.replace(/^\[|\]$/g, '');
    // The socket knows only its address, so the certificate's name must be stated.
    if (isIP(host) === 0) this.tlsName = host;
    return connectTcp({ host, port, shuffle: true });
  }
}

export function connect(options: ConnectionOptions): Promise<NatsConnection> {
  setTransportFactory({ factory: () => new RacingTransport() });
  return NatsConnectionImpl.connect({ ...options, resolve: false });
}
