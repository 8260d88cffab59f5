/** A plugin for real agents that prints what the test has set. */
import { chmod, mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export interface SaidPlugin {
  /** For `TM_PLUGINS_FILE`: lists the plugin as `said`. */
  readonly file: string;
  /** From now on it prints `line` and exits with `status`. */
  say(status: 0 | 1 | 2 | 3, line: string): Promise<void>;
  close(): Promise<void>;
}

export async function saidPlugin(): Promise<SaidPlugin> {
  const folder = await mkdtemp(join(tmpdir(), 'tm-said-'));
  const [program, file, answer] = ['check_said', 'plugins.yaml', 'answer'].map((name) =>
    join(folder, name),
  ) as [string, string, string];
  await writeFile(program, '#!/bin/sh\n. "$ANSWER"\n');
  await chmod(program, 0o755);
  const rules = '{ port: { option: --port, type: integer, min: 1, max: 65535 } }';
  await writeFile(
    file,
    `plugins:\n  said:\n    program: ${program}\n    environment: { ANSWER: ${answer} }\n    arguments: ${rules}\n`,
  );
  const say: SaidPlugin['say'] = async (status, line) => {
    // Write atomically, because a plugin may be reading the file.
    await writeFile(`${answer}.new`, `cat <<'END'\n${line}\nEND\nexit ${status}\n`);
    await rename(`${answer}.new`, answer);
  };
  await say(0, 'OK');
  return { file, say, close: () => rm(folder, { recursive: true, force: true }) };
}
