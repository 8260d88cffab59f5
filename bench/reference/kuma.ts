/** The server of an installed Uptime Kuma 2, on SQLite. No browser is connected to it. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { promisify } from 'node:util';
import { freePort } from '@trustmonitor/testkit/targets';

interface Options {
  readonly installation: string;
  /** Holds all that it writes. */
  readonly folder: string;
  readonly urls: readonly string[];
  readonly intervalMs: number;
  readonly env: Readonly<Record<string, string>>;
  /** A prefix of the server's command. */
  readonly wrapper: readonly string[];
}

/** Stores the monitors. The checks for updates and for the expiry of domains are off: they would reach the internet. */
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
    const monitors = require(process.env.DATA_DIR + 'monitors.json');
    const rows = monitors.map((monitor) => ({ ...monitor, user_id, domain_expiry_notification: false }));
    await R.knex.batchInsert('monitor', rows, 100);
    await Database.close();
    process.exit();
  })();`;

/**
 * The server spreads its monitors by a random pause after starting each, which takes 11 minutes for 1,000. With
 * `pauseMs` instead, it spreads them over one interval. It draws no other number through that function.
 */
const serveWith = (pauseMs: number): string =>
  `require('./src/util').getRandomInt = () => ${pauseMs}; require('./server/server');`;

export const isKuma = (folder: string): boolean =>
  ['server/server.js', 'dist/index.html', 'node_modules'].every((path) =>
    existsSync(join(folder, path)),
  );

export async function startKuma(options: Options, atEnd: (stop: () => Promise<void>) => void) {
  const { installation, folder, urls, intervalMs, env, wrapper } = options;
  const interval = intervalMs / 1_000;
  const settings = { type: 'http', interval, retry_interval: interval, timeout: 10 };
  const monitors = urls.map((url, i) => ({ id: i + 1, name: `site-${i}`, url, ...settings }));
  await writeFile(join(folder, 'monitors.json'), JSON.stringify(monitors));
  const place = {
    cwd: installation,
    env: {
      ...env,
      PATH: process.env['PATH'],
      NODE_ENV: 'production',
      DATA_DIR: `${folder}/`,
      UPTIME_KUMA_HOST: '127.0.0.1',
      UPTIME_KUMA_PORT: String(await freePort()),
    },
  };
  await promisify(execFile)(process.execPath, ['-e', PREPARE], place);
  const script = serveWith(intervalMs / urls.length);
  const [command, ...args] = [...wrapper, process.execPath, '-e', script];
  const child = spawn(command, args, { ...place, stdio: ['ignore', 'pipe', 'pipe'] });
  const exited = once(child, 'exit');
  const stop = async (): Promise<void> => {
    child.kill();
    await exited;
  };
  atEnd(stop);
  let output = '';
  await new Promise<void>((resolve, reject) => {
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (text) => {
        output = `${output}${String(text)}`.slice(-2_000);
        if (output.includes('Listening on')) resolve();
      });
    }
    child.once('exit', () => reject(new Error(`Uptime Kuma failed:\n${output}`)));
  });
  return {
    pids: { server: child.pid },
    stop,
    countUp: () => readNewestChecks(folder).filter(({ isUp }) => isUp === 1).length,
    readTimes: () => readNewestChecks(folder),
  };
}

function readNewestChecks(folder: string) {
  using database = new DatabaseSync(join(folder, 'kuma.db'), { readOnly: true });
  const newest = database.prepare(
    `select monitor_id - 1 as site, ping as ms, status = 1 as isUp from heartbeat
      where id in (select max(id) from heartbeat group by monitor_id)`,
  );
  return newest.all() as { site: number; ms: number | null; isUp: 0 | 1 }[];
}
