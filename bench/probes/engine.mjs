// Probes with the code of one built checkout, and reports the CPU time of each burst: `engine.mjs CHECKOUT`.
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { performance } from 'node:perf_hooks';
import { pathToFileURL } from 'node:url';

const AT_ONCE = 5;

const load = (name) =>
  import(
    pathToFileURL(
      createRequire(resolve(process.argv[2], 'package.json')).resolve(`@trustmonitor/${name}`),
    )
  );
const { createGuard, runCheck } = await load('probes');
const { completeMonitor } = await load('protocol');
const guard = createGuard({ allow: ['127.0.0.0/8'] });
const { signal } = new globalThis.AbortController();

process.on('message', async ({ url, ca, nameServer, probes }) => {
  const { check } = completeMonitor({ name: 'bench', url, http: { tls: { ca } } });
  const resolver = { servers: [nameServer] };
  let left = probes;
  const work = async () => {
    while (left-- > 0) {
      const deadlineAt = performance.now() + check.timeoutMs + 500;
      const [{ failure }] = await runCheck(check, { deadlineAt, signal, guard, resolver });
      if (failure !== null) throw new Error(`${url}: ${failure.detail}`);
    }
  };
  const before = process.cpuUsage();
  await Promise.all(Array.from({ length: AT_ONCE }, work));
  const { user, system } = process.cpuUsage(before);
  process.send((user + system) / 1_000 / probes);
});
process.send('ready');
