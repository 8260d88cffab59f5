// `npm run bench:agent [-- NODE...]`: memory of an idle agent that has joined an installed server over TLS, beside
// that of a Node.js process that does nothing. Linux only.
import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import process from 'node:process';
import { setTimeout as pause } from 'node:timers/promises';
import { freePort } from '@trustmonitor/testkit/targets';
import { buildProgram, PROGRAM } from '../../scripts/build-program.mjs';

const IDLE_MS = 100_000;
const nodes = process.argv.length > 2 ? process.argv.slice(2) : [process.execPath];
const folder = mkdtempSync(join(tmpdir(), 'tm-bench-agent-'));
const run = (file, args, env = {}, input = '') =>
  execFileSync(file, args, {
    env: { PATH: process.env.PATH, ...env },
    input,
    stdio: 'pipe',
  }).toString();
const server = (args, env) =>
  run(
    process.execPath,
    [join(PROGRAM, 'packages/cli/bin/trustmonitor.js'), 'server', ...args, '--root', folder],
    env,
  );
const megabytes = (status, field) =>
  ((Number(new RegExp(`${field}:\\s*(\\d+)`).exec(status)[1]) * 1024) / 1e6).toFixed(0);

await buildProgram();
chmodSync(folder, 0o755);
const [api, tls, nats, postgres] = await Promise.all(Array.from({ length: 4 }, freePort));
const lines = server(
  [
    ...[
      'install',
      '--url',
      `https://127.0.0.1:${tls}`,
      '--nats-port',
      `${nats}`,
      '--postgres-port',
      `${postgres}`,
    ],
    ...['--region', ...nodes.map((_, i) => `region-${i}=group-${i}`)],
  ],
  { TM_HTTP_ADDR: `127.0.0.1:${api}` },
).match(/^\(curl.*/gm);
const roots = [];
try {
  for (const [i, node] of nodes.entries()) {
    const root = join(folder, `agent-${i}`);
    mkdirSync(join(root, 'etc/trustmonitor'), { recursive: true });
    writeFileSync(join(root, 'etc/trustmonitor/agent.env'), `TM_CANARIES=tcp://127.0.0.1:${tls}\n`);
    const env = {
      PATH: `${dirname(node)}:${process.env.PATH}`,
      TM_ROOT: root,
      TM_AGENT: `agent-${i}`,
    };
    run('sh', [], env, lines[i].replace('sudo sh', 'sh'));
    roots.push(root);
  }
  await pause(IDLE_MS);
  for (const [i, node] of nodes.entries()) {
    const pid = Number(readFileSync(join(roots[i], 'opt/trustmonitor-agent/pid'), 'utf8'));
    const agent = readFileSync(`/proc/${pid}/status`, 'utf8');
    const bare = run(node, ['-p', 'fs.readFileSync("/proc/self/status", "utf8")']);
    process.stdout.write(
      `${run(node, ['--version']).trim()}: agent ${megabytes(agent, 'VmRSS')} MB resident, ` +
        `${megabytes(agent, 'RssAnon')} MB private; Node.js alone ${megabytes(bare, 'VmRSS')} MB\n`,
    );
  }
} finally {
  for (const root of roots)
    run(join(root, 'usr/local/bin/trustmonitor-agent'), ['stop'], { TM_ROOT: root });
  server(['stop']);
  rmSync(folder, { recursive: true });
}
