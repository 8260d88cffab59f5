/**
 * The NATS client with our connection racing and the gateway. It has no option for a dialer, so this replaces
 * methods of its transport; the client's version is pinned for that reason.
 */
import { isIP, type Socket } from 'node:net';
import type { ConnectionOptions, NatsConnection } from '@nats-io/transport-node';
import {
  NatsConnectionImpl,
  setTransportFactory,
} from '@nats-io/transport-node/lib/nats-base-client.js';
import { NodeTransport } from '@nats-io/transport-node/lib/node_transport.js';
import { connectTcp } from '@trustmonitor/outbound';
import type { GatewayDialer } from './websocket.ts';

/** The client has one transport factory for all connections, so the dialer travels in their options. */
interface Options extends ConnectionOptions {
  readonly gateway?: GatewayDialer;
}

interface Server {
  readonly hostname: string;
  readonly port: number;
  /** Its URL as it was given. */
  readonly src?: string;
}

class RacingTransport extends NodeTransport {
  override async dial({ hostname, port, src = '' }: Server): Promise<Socket> {
    const { gateway } = this.options as Options;
    // The transport uses no more of a socket than a stream has.
    if (gateway !== undefined) return (await gateway.dial(src)) as Socket;
    const host = hostname.replace(/^\[|\]$/g, '');
    // The socket knows only its address, so the certificate's name must be stated.
    if (isIP(host) === 0) this.tlsName = host;
    return connectTcp({ host, port, shuffle: true });
  }

  /** The client's own waits for a last write, which never ends while a dead link keeps the send buffer full. */
  override disconnect(): void {
    void this.close();
  }

  /** The client's own leaves the socket of an unfinished handshake open. */
  override close(error?: Error): Promise<void> {
    if (!this.connected) this.discard();
    return super.close(error);
  }
}

/** After its first connection, the client would come back to the same server before it tries the next. */
export function skipCurrentServer(connection: NatsConnection): void {
  const { servers } = (connection as NatsConnectionImpl).protocol;
  if (servers.getServers()[0] === servers.getCurrentServer()) servers.selectServer();
}

export function connect(options: Options): Promise<NatsConnection> {
  setTransportFactory({ factory: () => new RacingTransport() });
  return NatsConnectionImpl.connect({ ...options, resolve: false });
}
