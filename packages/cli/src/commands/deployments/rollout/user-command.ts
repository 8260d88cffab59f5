/** Runs the user's commands, and passes signals on to them. */
import { spawn } from 'node:child_process';
import { mkdtemp, open, readFile, rm } from 'node:fs/promises';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { isatty } from 'node:tty';
import type { Terminal } from '@trustmonitor/cli-base/output/terminal';

export const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
/** As shells report them. */
const [CANNOT_RUN, NOT_FOUND, SIGNALLED] = [126, 127, 128];

export const exitCodeAfter = (signal: NodeJS.Signals): number =>
  SIGNALLED + constants.signals[signal];

interface Manner {
  readonly shell?: boolean;
  /** Signals are not passed on. */
  readonly isShielded?: boolean;
  /** A file descriptor for stdout and stderr. */
  readonly output?: number;
}

/** Returns its exit code. A cancelled job ends the rollout first, so that its outcome is still recorded. */
export async function runProgram(
  [program = '', ...args]: readonly string[],
  terminal: Terminal,
  { shell = false, isShielded = false, output }: Manner = {},
): Promise<number> {
  // Some tools abort unsafely on a second signal. In a process group of its own, the rollout gets only ours.
  // That would cost it a terminal, though, and Windows has no such groups. There, Ctrl-C reaches it directly.
  const detached = process.platform !== 'win32' && ![0, 1, 2].some((fd) => isatty(fd));
  const forward = (signal: NodeJS.Signals): void => {
    if (isShielded) return;
    if (detached) signalGroup(child.pid, signal);
    else if (signal !== 'SIGINT') child.kill(signal);
  };
  for (const signal of SIGNALS) process.on(signal, forward);
  const out = output ?? 'inherit';
  const child = spawn(program, args, { stdio: ['inherit', out, out], detached, shell });
  const code = await new Promise<number>((resolve) => {
    child.on('exit', (status, signal) =>
      resolve(status ?? (signal === null ? SIGNALLED : exitCodeAfter(signal))),
    );
    child.on('error', ({ code: errno, message }: NodeJS.ErrnoException) => {
      const isMissing = errno === 'ENOENT';
      terminal.say(`Cannot run ${program}: ${isMissing ? 'there is no such program' : message}`);
      resolve(isMissing ? NOT_FOUND : CANNOT_RUN);
    });
  });
  for (const signal of SIGNALS) process.off(signal, forward);
  return code;
}

function signalGroup(leader: number | undefined, signal: NodeJS.Signals): void {
  try {
    if (leader !== undefined) process.kill(-leader, signal);
  } catch {
    // It has just ended, or runs as another user. Its exit is awaited either way.
  }
}

/** With a trap, a signalled shell waits for its running command. That could otherwise undo the rollback. */
export function runInShell(line: string, terminal: Terminal, manner: Manner = {}): Promise<number> {
  const script = process.platform === 'win32' ? line : `trap 'exit 1' INT TERM HUP; ${line}`;
  return runProgram([script], terminal, { ...manner, shell: true });
}

/** After a signal, the terminal or the `tee` behind stdout may be gone, and a write to it would end the command. */
export async function runAfterSignal(line: string, terminal: Terminal): Promise<number> {
  const folder = await mkdtemp(join(tmpdir(), 'trustmonitor-')).catch(() => null);
  if (folder === null) return runInShell(line, terminal, { isShielded: true });
  const path = join(folder, 'output');
  const file = await open(path, 'a');
  try {
    const code = await runInShell(line, terminal, { isShielded: true, output: file.fd });
    const output = (await readFile(path, 'utf8')).trimEnd();
    if (output !== '') terminal.say(output);
    return code;
  } finally {
    await file.close();
    await rm(folder, { recursive: true, force: true });
  }
}
