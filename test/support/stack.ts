/** The single-machine stack of `npm start`, in a new folder and on a free port. */
import { chmod, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { freePort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { TestProcess } from './process.ts';
import { CLI } from './program.ts';

const ROOT = resolve(import.meta.dirname, '../..');

export interface Stack {
  /** The API's base URL. */
  readonly url: string;
  readonly process: TestProcess;
  /** A path in the folder of the test; the stack's own data is under `stack`. */
  at(...names: readonly string[]): string;
  /** Stops the stack and deletes its folder. */
  end(): Promise<void>;
}

/** Resolves after the first verdict. `command` can name an installed package's CLI. */
export async function startStack(
  name: string,
  command = CLI,
  settings = {},
  flags: readonly string[] = [],
): Promise<Stack> {
  const folder = await mkdtemp(join(tmpdir(), `tm-${name}-`));
  // PostgreSQL runs as another user when this is root, and has to reach its data.
  await chmod(folder, 0o755);
  const env = {
    ...settings,
    TM_DATA_DIR: join(folder, 'stack'),
    TM_CACHE_DIR: join(ROOT, '.cache'),
    TM_HTTP_ADDR: `127.0.0.1:${await freePort()}`,
  };
  const stack = new TestProcess('up', command, env, ['up', ...flags]);
  const end = async (): Promise<void> => {
    await stack.end('SIGINT');
    await rm(folder, { recursive: true, force: true });
  };
  const verdict = (): true | null =>
    /first verdict (\S+|no monitor) is /.test(stack.log) ? true : null;
  await until('the first verdict', verdict).catch(async (error: unknown) => {
    process.stderr.write(stack.log);
    await end();
    throw error;
  });
  return {
    url: `http://${env.TM_HTTP_ADDR}`,
    process: stack,
    at: (...names) => join(folder, ...names),
    end,
  };
}
