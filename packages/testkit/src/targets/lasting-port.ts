/** Ports for a server that starts later, or several times. */
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:net';

const given = new Set<number>();

/** A free port below the ephemeral range, so no connection takes it while the server is down. */
export async function lastingPort(): Promise<number> {
  for (;;) {
    // Browsers and `fetch` refuse port 10080.
    const port = randomInt(10_100, 32_000);
    if (given.has(port)) continue;
    given.add(port);
    const server = createServer().listen(port);
    if ((await once(server, 'listening').catch(() => null)) === null) continue;
    await once(server.close(), 'close');
    return port;
  }
}
