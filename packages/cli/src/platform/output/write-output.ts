/** Writes a result to stdout or to a file. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import { writeFile } from 'node:fs/promises';
import type { Terminal } from '@trustmonitor/cli-base/output/terminal';

/** Refuses to dump JSON to a terminal: throws `config.invalid` with the command to use. */
export function refuseTerminal(
  output: string | undefined,
  command: string,
  { terminal }: { readonly terminal: Terminal },
): void {
  if (output !== undefined || !terminal.stdoutIsTerminal) return;
  throw new TrustMonitorError('config.invalid', 'this is a file for programs, not for a terminal', {
    where: 'stdout',
    hint: `${command} > evidence.json, or name a file with -o`,
  });
}

/** Throws `data.unwritable`. */
export async function writeOutput(
  output: string | undefined,
  bytes: Uint8Array,
  { terminal }: { readonly terminal: Terminal },
): Promise<void> {
  if (output === undefined || output === '-') {
    terminal.raw(bytes);
    return;
  }
  await writeFile(output, bytes).catch((cause: unknown) => {
    throw new TrustMonitorError('data.unwritable', `${output} cannot be written`, {
      where: output,
      hint: 'check that its folder exists and that this user may write there',
      cause,
    });
  });
  terminal.say(`Wrote ${output} (${bytes.length} bytes).`);
}
