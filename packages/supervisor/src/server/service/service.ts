/** The interface and helpers shared by the systemd, launchd and background services. */
import { execFile } from 'node:child_process';
import { mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { writeAtomically } from '@trustmonitor/cli-base/data-folder/files';
import type { Places } from '@trustmonitor/cli-base/data-folder/installed-server';

export interface Service {
  /** The command that shows its log. */
  readonly logCommand: string;
  /** Its unit or job file, if any. */
  readonly file: string | null;
  /** Enables it at boot. Returns instructions if the operator has to do more. */
  install(): Promise<string | null>;
  start(): Promise<void>;
  /** Resolves when its processes have ended. */
  stop(): Promise<void>;
  /** `failed`: it has exited unexpectedly since `start`, even if it was restarted. */
  state(): Promise<'running' | 'stopped' | 'failed'>;
  lastLines(): Promise<readonly string[]>;
  remove(): Promise<void>;
}

/** Runs a tool and returns its output. Throws `internal`. */
export type Tool = (name: string, ...args: readonly string[]) => Promise<string>;

export const runTool: Tool = async (name, ...args) => {
  try {
    return (await promisify(execFile)(name, args)).stdout;
  } catch (cause) {
    const message = cause instanceof Error ? cause.message.trim() : String(cause);
    throw new TrustMonitorError('internal', message, { where: name, cause });
  }
};

/** The installed `trustmonitor`. */
export const programOf = ({ current }: Pick<Places, 'current'>): string[] => [
  join(current, 'node'),
  join(current, 'packages/cli/bin/trustmonitor.js'),
];

export const logFileOf = ({ data }: Places): string => join(data, 'server.log');

export async function writeWithFolder(file: string, text: string, mode = 0o644): Promise<void> {
  await mkdir(dirname(file), { recursive: true });
  await writeAtomically(file, text, mode);
}
