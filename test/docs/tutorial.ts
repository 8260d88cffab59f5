/**
 * Follows a tutorial as its reader does. `yaml` blocks are saved under the name before them, and the commands of
 * `console` blocks are run until they print the lines below them, where `...` stands for any text. `sh` blocks hold the
 * reader's own values, which the test brings.
 */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { until } from '@trustmonitor/testkit/until';

export interface Command {
  readonly line: string;
  readonly prints: readonly string[];
}

export interface Reader {
  readonly folder: string;
  readonly env: Record<string, string>;
  /** Runs a command in another way, and returns its output; undefined for the usual way. */
  readonly instead?: (line: string) => Promise<string> | undefined;
  /** Waits for what a command is to show, which costs less than repeating the command. */
  readonly before?: (line: string) => Promise<unknown> | undefined;
  readonly after?: (line: string, output: string) => Promise<unknown> | undefined;
}

export const pageOf = (name: string): string =>
  readFileSync(resolve(import.meta.dirname, `../../docs/tutorials/${name}.md`), 'utf8');

export function filesIn(page: string): [name: string, text: string][] {
  return [...page.matchAll(/`([\w.-]+)`:\n\n```yaml\n(.*?)```/gs)].map(([, name, text]) => [
    name!,
    text!,
  ]);
}

function commandsIn(page: string): Command[] {
  return [...page.matchAll(/```console\n(.*?)```/gs)].flatMap(([, block]) =>
    block!
      .split(/^\$ /m)
      .slice(1)
      .map((part) => {
        const [line = '', ...prints] = part.trim().split('\n');
        return { line, prints };
      }),
  );
}

function isPrinted(wanted: string, output: string): boolean {
  const parts = wanted.split('...').map((part) => part.trim().replaceAll(/[^\w\s]/g, '\\$&'));
  return new RegExp(parts.join('.*')).test(output.replaceAll(/ +/g, ' '));
}

export function shell(
  line: string,
  { folder, env }: Reader,
): Promise<{ ok: boolean; output: string }> {
  return new Promise((done) => {
    execFile('sh', ['-c', line], { cwd: folder, env }, (error, stdout, stderr) => {
      done({ ok: error === null, output: stderr + stdout });
    }).stdin?.end();
  });
}

export const follow = (name: string, reader: Reader) => followPage(pageOf(name), reader);

/** Returns how many commands it ran. */
async function followPage(page: string, reader: Reader): Promise<number> {
  for (const [file, text] of filesIn(page)) await writeFile(join(reader.folder, file), text);
  const commands = commandsIn(page);
  for (const command of commands) {
    await reader.before?.(command.line);
    const output = await run(command, reader);
    await reader.after?.(command.line, output);
  }
  return commands.length;
}

/** Commands that only look, and that a reader repeats until the change shows. */
const LOOKS = /^trustmonitor (agents|monitors|incidents|regions|check .*)( --open)?$/;
const LOOK_EVERY_MS = 2_000;

async function run({ line, prints }: Command, reader: Reader): Promise<string> {
  const once = async (): Promise<string> => {
    const other = await reader.instead?.(line);
    const { ok, output } =
      other === undefined ? await shell(line, reader) : { ok: true, output: other };
    const shouldFail = prints.some((wanted) => wanted.startsWith('FAILED'));
    if (ok !== shouldFail && prints.every((wanted) => isPrinted(wanted, output))) return output;
    throw new Error(`${line} ${ok ? 'succeeded' : 'failed'}, and printed:\n${output}`);
  };
  return LOOKS.test(line) ? until(line, once, undefined, LOOK_EVERY_MS) : once();
}
