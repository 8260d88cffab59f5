// The server of Uptime Kuma 2 on SQLite, from a checkout that has its dependencies. No browser is connected to it.
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePort } from '@trustmonitor/testkit/targets';

/** Runs in the checkout. The checks for updates and for the expiry of domains would reach the internet. */
const PREPARE = `
  const Database = require('./server/database');
  const { R } = require('redbean-node');
  (async () => {
    Database.initDataDir({});
    Database.writeDBConfig({ type: 'sqlite' });
    await Database.connect();
    await Database.patch();
    await require('./server/settings').Settings.set('checkUpdate', false, 'general');
    const [user_id] = await R.knex('user').insert({ username: 'bench' });
    for (const monitor of require(process.env.DATA_DIR + 'monitors.json')) {
      await R.knex('monitor').insert({ ...monitor, user_id, domain_expiry_notification: false });
    }
    await Database.close();
    process.exit();
  })();`;

/** It starts about 90 monitors a minute. */
export async function startKuma({ checkout, folder, urls, intervalMs, env, wrapper }, atEnd) {
  const interval = intervalMs / 1_000;
  const settings = { type: 'http', interval, retry_interval: interval, timeout: 10 };
  const monitors = urls.map((url, i) => ({ name: `site-${i}`, url, ...settings }));
  await writeFile(join(folder, 'monitors.json'), JSON.stringify(monitors));
  const options = {
    cwd: checkout,
    env: { PATH: process.env.PATH, ...env, NODE_ENV: 'production', DATA_DIR: `${folder}/` },
  };
  await promisify(execFile)(process.execPath, ['-e', PREPARE], options);
  const args = ['server/server.js', '--host=127.0.0.1', `--port=${await freePort()}`];
  const [command, ...rest] = [...wrapper, process.execPath, ...args];
  const child = spawn(command, rest, { ...options, stdio: ['ignore', 'pipe', 'pipe'] });
  let output = '';
  const exited = once(child, 'exit');
  atEnd(() => child.kill() && exited);
  await new Promise((resolve, reject) => {
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (text) => {
        if (String(text).includes('Listening on')) resolve();
        output = `${output}${text}`.slice(-2_000);
      });
    }
    child.once('exit', () => reject(new Error(`Uptime Kuma failed:\n${output}`)));
  });
  return { pids: { server: child.pid } };
}
