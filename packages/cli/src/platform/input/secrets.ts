/** Reads secrets from a prompt or a file, never from arguments, which other users can see. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import { readTextFile } from '@trustmonitor/cli-base/read-within';
import { createInterface } from 'node:readline';
import { Writable } from 'node:stream';

/** Throws `config.invalid` for the option `where` if the file or its first line is missing. */
export async function firstLineOf(file: string, where: string): Promise<string> {
  const text = await readTextFile(file, (cause: unknown) => {
    throw new TrustMonitorError('config.invalid', `${file} cannot be read`, { where, cause });
  });
  const [line = ''] = text.split(/\r?\n/);
  if (line !== '') return line;
  throw new TrustMonitorError('config.invalid', `the first line of ${file} is empty`, { where });
}

/** Prompts on the terminal without echo. */
export async function ask(prompt: string): Promise<string> {
  process.stderr.write(prompt);
  const nowhere = new Writable({ write: (_chunk, _encoding, done) => done() });
  const lines = createInterface({ input: process.stdin, output: nowhere, terminal: true });
  try {
    return await new Promise<string>((resolve) => lines.question('', resolve));
  } finally {
    lines.close();
    process.stderr.write('\n');
  }
}

/** Prompts on the terminal, or reads the first line of piped input; '' if there is none. */
export async function askOrRead(prompt: string): Promise<string> {
  if (process.stdin.isTTY) return ask(prompt);
  const lines = createInterface({ input: process.stdin });
  for await (const line of lines) return line;
  return '';
}
