/** Healthy targets for thousands of monitors, whose first checks would take turns at one host, four a second. */
import { createServer } from 'node:http';
import { listen } from '@trustmonitor/testkit/targets';
import { onTestFinished } from 'vitest';

/** Serves on that many loopback addresses, at most 254, until the test ends. Returns their URLs. */
export function startHosts(count: number): Promise<string[]> {
  return Promise.all(
    Array.from({ length: count }, async (_, i) => {
      const server = createServer((_request, response) => response.end('fine'));
      const listening = await listen(server, `127.0.1.${i + 1}`);
      onTestFinished(() => listening.close());
      return `http://${listening.host}:${listening.port}/`;
    }),
  );
}
