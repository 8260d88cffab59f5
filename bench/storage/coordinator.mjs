// A coordinator process with its broker and without agents, for reads over HTTP.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { Agent, request } from 'node:http';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { publicNkey } from '../../packages/bus/src/index.ts';
import { pathsOf } from '../../packages/cli-base/src/data-folder/paths.ts';
import { findNatsServer, startNatsServer } from '../../packages/servers/src/index.ts';

const ROOT = join(import.meta.dirname, '../..');
const log = () => {};

export async function withCoordinator(folder, databaseUrl, work) {
  const paths = pathsOf(join(folder, 'network'));
  const init = 'keys init --network bench --no-passphrase --region ap=a eu=b us=c --data'.split(
    ' ',
  );
  execFileSync(process.execPath, [join(ROOT, 'packages/cli/src/main.ts'), ...init, paths.root], {
    stdio: 'pipe',
  });
  return runCoordinator(paths, databaseUrl, work);
}

/** With the keys that are in `paths`. */
export async function runCoordinator(paths, databaseUrl, work, settings = {}) {
  const nats = await startBroker(paths);
  const child = spawn(process.execPath, [join(ROOT, 'packages/coordinator/src/main.ts')], {
    stdio: ['ignore', 'pipe', 'inherit'],
    env: {
      ...settings,
      DATABASE_URL: databaseUrl,
      TM_NATS_URL: nats.url,
      TM_NATS_SEED_FILE: paths.coordinatorSeedFile,
      TM_NETWORK: 'bench',
      TM_REPORT_KEY_FILE: paths.reportKeyFile,
      TM_LOG_KEY_FILE: paths.logKeyFile,
      TM_ROOT_FILE: paths.rootFile,
      TM_KEYRING_FILE: paths.keyringFile,
      TM_ADMIN_TOKEN_FILE: paths.adminTokenFile,
      TM_HTTP_ADDR: '127.0.0.1:0',
    },
  });
  const exited = once(child, 'exit');
  try {
    const url = await readyUrl(child);
    child.stdout.resume();
    return await work({ pid: child.pid, url, get: client(url, read(paths.adminTokenFile)) });
  } finally {
    child.kill();
    await exited;
    await nats.stop();
  }
}

const read = (file) => readFileSync(file, 'utf8').trim();

async function startBroker({ coordinatorSeedFile, natsFolder }) {
  const { path } = await findNatsServer({ env: process.env, cacheDir: join(ROOT, '.cache'), log });
  const users = [{ nkey: publicNkey(read(coordinatorSeedFile)), publish: ['>'], subscribe: ['>'] }];
  return startNatsServer({ binary: path, directory: natsFolder, config: { users }, log });
}

async function readyUrl({ stdout }) {
  let last = {};
  for await (const line of createInterface(stdout)) {
    last = JSON.parse(line);
    if (last.msg === 'ready') return last.url;
  }
  throw new Error(`the coordinator did not start: ${last.msg}`);
}

function client(url, token) {
  const agent = new Agent({ keepAlive: true });
  const headers = { authorization: `Bearer ${token}` };
  return async (path) => {
    const sent = request(url + path, { headers, agent }).end();
    const [response] = await once(sent, 'response');
    const answer = await text(response);
    if (response.statusCode >= 300) throw new Error(`GET ${path}: ${answer}`);
  };
}
