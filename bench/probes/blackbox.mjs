// Prometheus' blackbox_exporter, scraped as fast as it answers.
import { mkdtemp, rm } from 'node:fs/promises';
import http from 'node:http';
import os from 'node:os';
import path from 'node:path';
import { cpuMs, rssMb, startBlackbox } from '../reference/programs.mjs';
import { measureLoop, warmUp } from './loop.mjs';

/** Limited to one core like the other engines. Measures the whole process. */
export async function measureBlackbox(binary, job) {
  const folder = await mkdtemp(path.join(os.tmpdir(), 'blackbox-'));
  const child = await startBlackbox(binary, folder, job.ca, { GOMAXPROCS: '1' });
  try {
    const probe = () => scrape(child.port, job.url);
    await warmUp(probe, job);
    const before = await cpuMs(child.pid);
    const result = await measureLoop(probe, job);
    const cpuMsPer1000 = (((await cpuMs(child.pid)) - before) * 1_000) / result.probes;
    return { ...result, cpuMsPer1000, rssMb: await rssMb(child.pid) };
  } finally {
    await child.stop();
    await rm(folder, { recursive: true });
  }
}

const agent = new http.Agent({ keepAlive: true, maxSockets: Infinity });

function scrape(port, url) {
  return new Promise((resolve) => {
    const request = http.get(
      {
        agent,
        port,
        host: '127.0.0.1',
        path: `/probe?module=http&target=${encodeURIComponent(url)}`,
      },
      (response) => {
        let text = '';
        response.setEncoding('utf8').on('data', (data) => (text += data));
        response.on('end', () => resolve(text.includes('probe_success 1')));
      },
    );
    request.on('error', () => resolve(false));
  });
}
