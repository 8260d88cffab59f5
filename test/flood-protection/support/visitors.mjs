// Runs in the clients' namespace. Each message is a list of visits; the reply has the status of each
// visit's last request, 0 for no answer.
import { Agent, get } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

const TIMEOUT_MS = 5_000;

async function visit({ from, host, port, path = '/', count = 1, everyMs = 0 }) {
  const agent = new Agent({ keepAlive: true });
  const startedAt = performance.now();
  let status = -1;
  for (let i = 0; i < count && status !== 0; i += 1) {
    const waitMs = startedAt + i * everyMs - performance.now();
    if (waitMs > 0) await sleep(waitMs);
    status = await new Promise((resolve) => {
      const options = { agent, host, port, path, localAddress: from, timeout: TIMEOUT_MS };
      const request = get(options, (response) =>
        response.resume().on('end', () => resolve(response.statusCode)),
      );
      request.on('timeout', () => request.destroy()).on('error', () => resolve(0));
    });
  }
  agent.destroy();
  return status;
}

process.on('message', async (visits) => process.send(await Promise.all(visits.map(visit))));
