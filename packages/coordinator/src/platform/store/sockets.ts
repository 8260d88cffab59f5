/**
 * The sockets of a coordinator's connections to PostgreSQL. A machine that vanishes closes none of them, and the driver
 * ends a connection only by asking its server. So they are destroyed here, which fails their statements at once.
 */
import type { Socket } from 'node:net';
import { RacingSocket } from '@trustmonitor/outbound';

export class DatabaseSockets {
  readonly #open = new Set<Socket>();
  #whyEnded: string | null = null;

  /** For the driver's option `stream`. */
  readonly create = (): Socket => {
    const socket = new RacingSocket();
    this.#open.add(socket);
    socket.once('close', () => this.#open.delete(socket));
    const why = this.#whyEnded;
    // The driver connects it in this tick, which would revive a destroyed socket.
    if (why !== null) process.nextTick(() => destroy(socket, why));
    return socket;
  };

  /** Returns a function that destroys those of the sockets that are open now over which nothing has arrived since. */
  watchSilence(): () => void {
    const before = [...this.#open].map((socket) => ({ socket, bytes: socket.bytesRead }));
    return () => {
      for (const { socket, bytes } of before)
        if (socket.bytesRead === bytes) destroy(socket, 'the connection has fallen silent');
    };
  }

  /** Destroys all sockets, and all later ones. */
  end(why: string): void {
    this.#whyEnded = why;
    for (const socket of this.#open) destroy(socket, why);
  }
}

function destroy(socket: Socket, why: string): void {
  // The driver may have let go of it already.
  socket.on('error', () => undefined).destroy(new Error(why));
}
