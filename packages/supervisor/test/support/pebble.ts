/** Pebble, Let's Encrypt's test CA, for one test. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { Agent } from 'node:https';
import { connect } from 'node:net';
import { join } from 'node:path';
import { freePort } from '@trustmonitor/testkit/targets';
import acme from 'acme-client';
import { expect, onTestFinished } from 'vitest';
import type { CertificateFiles } from '../../src/server/certificate.ts';

export const hasPebble = (): boolean => spawnSync('pebble', ['-h']).error === undefined;

export async function startPebble(folder: string, files: CertificateFiles, more: string[] = []) {
  const [own, port] = [await freePort(), await freePort()];
  const pebble = {
    listenAddress: `127.0.0.1:${own}`,
    certificate: files.certificate,
    privateKey: files.key,
    httpPort: port,
  };
  await writeFile(join(folder, 'pebble.json'), JSON.stringify({ pebble }));
  const withoutChance = {
    PEBBLE_VA_NOSLEEP: '1',
    PEBBLE_WFE_NONCEREJECT: '0',
    PEBBLE_AUTHZREUSE: '0',
  };
  const env = { PATH: process.env['PATH'], ...withoutChance };
  const child = spawn('pebble', ['-config', join(folder, 'pebble.json'), ...more], {
    env,
    stdio: 'ignore',
  });
  acme.axios.defaults.httpsAgent = new Agent({ ca: await readFile(files.authority) });
  onTestFinished(() => {
    child.kill('SIGKILL');
    acme.axios.defaults.httpsAgent = undefined;
  });
  await expect
    .poll(() => {
      const socket = connect(own, '127.0.0.1');
      return once(socket, 'connect').finally(() => socket.destroy());
    })
    .toEqual([]);
  return { directoryUrl: `https://127.0.0.1:${own}/dir`, port };
}
