/** A target that can fail for all regions or only some. */
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { once } from 'node:events';

export interface Target {
  readonly url: string;
  /** Requests seen, by the region that the agent names in its user-agent. */
  readonly requests: ReadonlyMap<string, number>;
  /** Returns the status, by default 503, to all or the given regions from now on. An empty list restores the target. */
  fail(regions: 'all' | readonly string[], status?: number): void;
  close(): Promise<void>;
}

/** `waitMs`: a busy agent knows the time of a slow answer within a tenth, and leaves out most of the quick ones. */
export async function startTarget(body = 'fine', waitMs = 0): Promise<Target> {
  let failing: 'all' | readonly string[] = [];
  let status = 503;
  const requests = new Map<string, number>();
  const server = createServer((request, response) => {
    const region = /\(region ([a-z0-9-]+)\)/.exec(request.headers['user-agent'] ?? '')?.[1] ?? '?';
    requests.set(region, (requests.get(region) ?? 0) + 1);
    const fails = failing === 'all' || failing.includes(region);
    response.writeHead(fails ? status : 200, { 'content-type': 'text/plain' });
    const end = () => response.end(fails ? 'out of order' : body);
    if (waitMs === 0) end();
    else setTimeout(end, waitMs);
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    requests,
    fail(regions, code = 503) {
      [failing, status] = [regions, code];
    },
    async close() {
      server.closeAllConnections();
      server.close();
      await once(server, 'close');
    },
  };
}
