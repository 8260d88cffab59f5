// CPU seconds for one check of a small page on loopback, beside bare Playwright. Needs `perf`.
//
//     npm run build && npm run bench -- browser [--checks 10]
//
// Both start a new browser for each check. Playwright runs with its defaults: no sandbox, proxy or measurements. Ours is
// a whole check, with the sandbox, the guard, the page's log and web vitals. The first check also loads Playwright.
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { parseArgs, promisify } from 'node:util';

const { values } = parseArgs({ options: { checks: { type: 'string', default: '10' } } });
const checks = Number(values.checks);
const PAGE =
  '<!doctype html><title>Shop</title><h1>Shop</h1><script>document.body.append("Welcome")</script>';

const server = createServer((_request, response) => {
  response.writeHead(200, { 'content-type': 'text/html' }).end(PAGE);
});
await once(server.listen(0, '127.0.0.1'), 'listening');
const url = `http://127.0.0.1:${server.address().port}/`;

/** `perf` also counts the processes that nobody waits for, as in Chromium's sandbox. */
async function cpuSeconds(engine, count) {
  const command = [process.execPath, join(import.meta.dirname, 'engine.mjs'), engine, url, count];
  const { stderr } = await promisify(execFile)('perf', [
    'stat',
    '-x,',
    '-e',
    'task-clock',
    ...command,
  ]);
  return Number(/^([\d.]+),msec,task-clock/m.exec(stderr)[1]) / 1_000;
}

console.log('engine          first check   each later check');
for (const engine of ['playwright', 'trustmonitor']) {
  const none = await cpuSeconds(engine, 0);
  const one = await cpuSeconds(engine, 1);
  const later = ((await cpuSeconds(engine, 1 + checks)) - one) / checks;
  const figures = [one - none, later].map((seconds) => `${seconds.toFixed(2)} s`.padStart(14));
  console.log(engine.padEnd(12), ...figures);
}
server.close();
