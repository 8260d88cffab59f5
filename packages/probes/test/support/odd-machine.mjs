// Runs in separate namespaces, with a web server on port 80 and a name server for `*.corp.test` and `HOSTS`.
// Prints the attempt of each monitor in the JSON argument.
import { exec, spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { openSync } from 'node:fs';
import { createServer } from 'node:http';
import { createGuard, runCheck } from '@trustmonitor/probes';
import { completeMonitor } from '@trustmonitor/protocol';
import { decode, encode, RECURSION_AVAILABLE } from 'dns-packet';

const NXDOMAIN = 3;
const ADDRESSES = { A: '127.0.0.1', AAAA: '::1' };
const HOSTS = {
  'api.prod.svc.cluster.local': '127.0.0.2',
  'db-0.db.prod.svc.cluster.local': '127.0.0.3',
  'web.test.svc.cluster.local': '127.0.0.4',
  'web.test': '127.0.0.5',
};
const { monitors, server, usesUpFiles, client } = JSON.parse(process.argv[2]);

const names = createSocket('udp6', (message, { port, address }) => {
  const { id, questions } = decode(message);
  const [{ name, type }] = questions;
  const isKnown = name.toLowerCase().endsWith('.corp.test') || name in HOSTS;
  const data = (name in HOSTS ? { A: HOSTS[name] } : ADDRESSES)[type];
  const answers = isKnown && data ? [{ name, type, data }] : [];
  const flags = RECURSION_AVAILABLE | (isKnown ? 0 : NXDOMAIN);
  names.send(encode({ type: 'response', id, flags, questions, answers }), port, address);
});
await once(names.bind(53, '::1'), 'listening');
await once(createServer((_, response) => response.end()).listen(80, '::'), 'listening');
if (server !== undefined) await startServer(server);
const checks = monitors.map(
  (one) => completeMonitor({ name: 'test', timeout: '30s', retries: 0, ...one }).check,
);
const { stdout } = process;
if (usesUpFiles) useUpFiles();

for (const check of checks) {
  const [attempt] = await runCheck(check, {
    deadlineAt: performance.now() + 120_000,
    signal: new AbortController().signal,
    guard: createGuard({ allow: ['127.0.0.0/8', '::1', '10.9.0.0/24'] }),
  });
  const said = client && (await ask(client));
  stdout.write(`${JSON.stringify({ attempt, said })}\n`);
}
// Let any unhandled error event fire first.
setImmediate(() => process.exit());

/** It is ready when it prints "done" or "complete". */
function startServer([program, ...args]) {
  const child = spawn(program, args, { stdio: ['ignore', 'ignore', 'pipe'] });
  process.once('exit', () => child.kill('SIGKILL'));
  return new Promise((resolve, reject) => {
    child.stderr.on('data', (text) => /done|complete/.test(text) && resolve());
    child.once('exit', (code) => reject(new Error(`${program} ended with ${code}`)));
  });
}

function ask(command) {
  return new Promise((resolve) => {
    exec(command, (error, out, err) => resolve({ isOk: error === null, output: out + err }));
  });
}

function useUpFiles() {
  try {
    for (;;) openSync('/dev/null');
  } catch (error) {
    if (error.code !== 'EMFILE') throw error;
  }
}
