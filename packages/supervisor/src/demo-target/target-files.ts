/** Files that preserve the demo target's state across restarts. */
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import {
  ensureSecretFile,
  readIfExists,
  writeAtomically,
} from '@trustmonitor/cli-base/data-folder/files';
import { parseState, WELL, type DemoState } from './modes.ts';

/** The running target's ports, which the next start tries to reuse. */
export interface TargetDescription {
  readonly pid: number;
  readonly port: number;
  readonly controlPort: number;
}

export const secretFile = (folder: string) => join(folder, 'control.secret');
const stateFile = (folder: string) => join(folder, 'state.json');
const targetFile = (folder: string) => join(folder, 'target.json');

/** The secret of the control endpoint; null before the target has run. */
export async function readSecret(folder: string): Promise<string | null> {
  return (await readIfExists(secretFile(folder)))?.trim() ?? null;
}

export function ensureSecret(folder: string): Promise<string> {
  return ensureSecretFile(secretFile(folder), () => randomBytes(32).toString('base64url'));
}

export async function readState(folder: string): Promise<DemoState> {
  return parseState((await readIfExists(stateFile(folder))) ?? '') ?? WELL;
}

export function writeState(folder: string, state: DemoState): Promise<void> {
  return writeAtomically(stateFile(folder), `${JSON.stringify(state)}\n`, 0o600);
}

/** Null if the file is missing or invalid. */
export async function readTarget(folder: string): Promise<TargetDescription | null> {
  const text = await readIfExists(targetFile(folder));
  try {
    const value = JSON.parse(text ?? '') as TargetDescription;
    return [value.pid, value.port, value.controlPort].every(Number.isInteger) ? value : null;
  } catch {
    return null;
  }
}

export function writeTarget(folder: string, target: TargetDescription): Promise<void> {
  return writeAtomically(targetFile(folder), `${JSON.stringify(target)}\n`, 0o600);
}
