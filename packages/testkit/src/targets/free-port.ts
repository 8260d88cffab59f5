/** Ports for a server that starts later, or several times. */
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:net';

/** Browsers and `fetch` refuse port 10080, and Linux's ephemeral range starts at 32768. */
const FIRST_PORT = 10_100;
const PORTS_PER_WORKER = 500;
const WORKERS = 44;

const given = new Set<number>();

/**
 * A free port that stays free until its server starts: each is given once, each vitest worker has its own
 * range, and the kernel picks from none of them.
 */
export async function freePort(): Promise<number> {
  const first =
    FIRST_PORT + (Number(process.env['VITEST_POOL_ID'] ?? 0) % WORKERS) * PORTS_PER_WORKER;
  while (given.size < PORTS_PER_WORKER) {
    const port = first + randomInt(PORTS_PER_WORKER);
    if (given.has(port)) continue;
    given.add(port);
    if (await isFree(port)) return port;
  }
  throw new Error(`all ${PORTS_PER_WORKER} ports from ${first} on are taken`);
}

export async function isFree(port: number): Promise<boolean> {
  const server = createServer().listen(port);
  if ((await once(server, 'listening').catch(() => null)) === null) return false;
  await once(server.close(), 'close');
  return true;
}
