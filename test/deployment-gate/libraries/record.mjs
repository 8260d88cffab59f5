// Records what clients get from one of the services in this folder, and its metrics after each 50 requests:
//
//     PORT=9100 node record.mjs fastapi python fastapi_app.py
import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';

/** What is done to one request of so many. */
const PHASES = [
  '200/1',
  '200/2',
  '500/1',
  '503/10',
  '404/1',
  '429/2',
  'crash/1',
  'crash/2',
  'slow/50',
  'slow/1',
  'none/1',
  'hang/1',
  'hang/2',
];
const [name, program, ...args] = process.argv.slice(2);
const url = `http://127.0.0.1:${process.env.PORT}`;
const scrape = async () => (await fetch(`${url}/metrics`)).text();

async function isServed(what) {
  try {
    const response = await fetch(`${url}/?do=${what}`, {
      signal: AbortSignal.timeout(what === 'hang' ? 2_000 : 30_000),
    });
    await response.text();
    return response.ok;
  } catch {
    return false;
  }
}

const service = spawn(program, args, { stdio: 'ignore' });
try {
  while (service.exitCode === null && !(await isServed('200'))) await sleep(200);
  const steps = [{ phase: 'start', sent: 0, served: 0, text: await scrape() }];
  for (const phase of PHASES.flatMap((one) => Array(6).fill(one))) {
    const [what, every] = phase.split('/');
    const length = what === 'none' ? 0 : 50;
    const got = await Promise.all(
      Array.from({ length }, (_, i) => isServed(i % every ? '200' : what)),
    );
    // A library counts a request after its answer.
    await sleep(200);
    steps.push({ phase, sent: length, served: got.filter(Boolean).length, text: await scrape() });
  }
  writeFileSync(new URL(`${name}.json.gz`, import.meta.url), gzipSync(JSON.stringify(steps)));
} finally {
  service.kill('SIGKILL');
}
