import { rmSync } from 'node:fs';
import { chmod, mkdtemp, statfs } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startPostgres } from '@trustmonitor/servers';
import type { TestProject } from 'vitest/node';
import { describeJitter, readJitter } from '../jitter/index.ts';
import { dropRunDatabases } from './admin.ts';
import type { TestServer } from './provided.ts';

/**
 * Starts one PostgreSQL for the whole test run, or uses `TM_TEST_DATABASE_URL`
 * (a superuser's URL, or one of a role that may create databases). Named in vitest.config.ts.
 */
export default async function setup(project: TestProject): Promise<() => Promise<void>> {
  // Drawn before the workers start, which inherit it.
  const jitter = readJitter();
  if (jitter !== null) project.vitest.logger.log(describeJitter(jitter));
  // Marks this run's databases, so that runs may share a server and each clean up its own.
  const runId = `tm_test_${process.pid}_${Date.now().toString(36)}`;
  const given = process.env['TM_TEST_DATABASE_URL'];
  const { url, stop } = given === undefined || given === '' ? await startOwn() : using(given);
  project.provide('testPostgres', { url, runId });
  return async () => {
    await dropRunDatabases({ url, runId });
    await stop();
    // Again beside the totals, for files that failed outside a test.
    if (jitter !== null) project.vitest.logger.log(describeJitter(jitter));
  };
}

interface Server {
  readonly url: TestServer['url'];
  readonly stop: () => Promise<void>;
}

function using(url: string): Server {
  return { url, stop: () => Promise.resolve() };
}

const IN_MEMORY = '/dev/shm';
/** Far more than a run needs. Containers often have only 64 MB there. */
const ENOUGH_BYTES = 4e9;

/** A run creates and drops over a hundred databases, each of hundreds of files. */
async function quickFolder(): Promise<string> {
  const space = await statfs(IN_MEMORY).catch(() => null);
  return space !== null && space.bavail * space.bsize >= ENOUGH_BYTES ? IN_MEMORY : tmpdir();
}

async function startOwn(): Promise<Server> {
  const folder = await mkdtemp(join(await quickFolder(), 'tm-test-postgres-'));
  await chmod(folder, 0o711); // Under root, the server runs as another user and must traverse it.
  const server = await startPostgres({
    dataDirectory: join(folder, 'server'),
    // The same version on every machine. Tests of `up` and of the installed server use the distribution's.
    program: process.env['TM_POSTGRES_SERVER'] ?? 'bundled',
    durability: 'none',
    settings: { max_connections: '400' },
    log: () => {},
  });
  // Also after Ctrl-C, since the folder may take up memory. The server may still be writing then.
  const remove = (): void => rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  process.once('exit', remove);
  return {
    url: server.url,
    stop: async () => {
      await server.stop();
      process.off('exit', remove);
      remove();
    },
  };
}
