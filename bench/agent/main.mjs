// `npm run bench -- agent [NODE...]`: memory of an idle agent that has joined an installed server over TLS, beside
// that of a Node.js process that does nothing. Linux only.
import { readFileSync } from 'node:fs';
import process from 'node:process';
import { setTimeout as pause } from 'node:timers/promises';
import { buildProgram, PROGRAM } from '../../scripts/build/program.ts';
import { run, withInstalledAgents } from './installed.mjs';

const IDLE_MS = 100_000;
const nodes = process.argv.length > 2 ? process.argv.slice(2) : [process.execPath];
const megabytes = (status, field) =>
  ((Number(new RegExp(`${field}:\\s*(\\d+)`).exec(status)[1]) * 1024) / 1e6).toFixed(0);

await buildProgram();
await withInstalledAgents(PROGRAM, nodes, async (pids) => {
  await pause(IDLE_MS);
  for (const [i, node] of nodes.entries()) {
    const agent = readFileSync(`/proc/${pids[i]}/status`, 'utf8');
    const bare = run(node, ['-p', 'fs.readFileSync("/proc/self/status", "utf8")']);
    process.stdout.write(
      `${run(node, ['--version']).trim()}: agent ${megabytes(agent, 'VmRSS')} MB resident, ` +
        `${megabytes(agent, 'RssAnon')} MB private; Node.js alone ${megabytes(bare, 'VmRSS')} MB\n`,
    );
  }
});
