/** Ports for a server that starts later, or several times. */
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type Server } from 'node:net';

/** Browsers and `fetch` refuse port 10080, and Linux's ephemeral range starts at 32768. */
const FIRST_PORT = 10_100;
const PORTS_PER_RANGE = 500;
const RANGES = 44;

const given = new Set<number>();
let ownRange: Promise<number> | undefined;

/**
 * A free port that stays free until its server starts: each is given once, each process has its own
 * range, and the kernel picks from none of them.
 */
export async function freePort(): Promise<number> {
  const first = await (ownRange ??= claimRange());
  while (given.size < PORTS_PER_RANGE) {
    const port = first + randomInt(PORTS_PER_RANGE);
    if (given.has(port)) continue;
    given.add(port);
    if (await isFree(port)) return port;
  }
  throw new Error(`all ${PORTS_PER_RANGE} ports from ${first} on are taken`);
}

/** Holds a range's first port until the process ends, which also keeps other test runs out of it. */
async function claimRange(): Promise<number> {
  for (let range = 0; range < RANGES; range++) {
    const first = FIRST_PORT + range * PORTS_PER_RANGE;
    const server = await tryListen(first);
    if (server === null) continue;
    server.unref();
    return first;
  }
  throw new Error(`all ${RANGES} ranges of ports from ${FIRST_PORT} on are taken`);
}

export async function isFree(port: number): Promise<boolean> {
  const server = await tryListen(port);
  if (server === null) return false;
  await once(server.close(), 'close');
  return true;
}

async function tryListen(port: number): Promise<Server | null> {
  const server = createServer().listen(port);
  return (await once(server, 'listening').catch(() => null)) && server;
}
