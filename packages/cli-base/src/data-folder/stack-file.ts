/** `stack.json` describes the running local stack to other commands. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import { rm } from 'node:fs/promises';
import { readFile } from '../file-system.ts';
import { writeAtomically } from './files.ts';
import type { StackPaths } from './paths.ts';

export interface StackDescription {
  readonly version: string;
  readonly network: string;
  readonly startedAt: string;
  /** Of the process that wrote it, as in the folder's lock; earlier releases do not record it. */
  readonly birth?: string | undefined;
  /** The first coordinator's URL. */
  readonly apiUrl: string;
  /** Where other machines reach it; earlier releases do not record it. */
  readonly publicUrl?: string;
  readonly coordinators: readonly CoordinatorDescription[];
  readonly natsUrl: string;
  /** By name: `stack`, `coordinator`, each agent, ... External servers are omitted. */
  readonly pids: Readonly<Record<string, number>>;
  readonly demo: DemoDescription | null;
}

export interface CoordinatorDescription {
  readonly url: string;
  readonly pid: number;
}

export interface DemoDescription {
  readonly url: string;
  readonly controlUrl: string;
}

export async function writeStackFile(paths: StackPaths, stack: StackDescription): Promise<void> {
  await writeAtomically(paths.stackFile, `${JSON.stringify(stack, null, 2)}\n`, 0o644);
}

export async function removeStackFile(paths: StackPaths): Promise<void> {
  await rm(paths.stackFile, { force: true });
}

/** Null if no stack is running. Throws `input.malformed` for an invalid file. */
export async function readStackFile(paths: StackPaths): Promise<StackDescription | null> {
  const text = await readFile(paths.stackFile, 'utf8').catch(() => null);
  if (text === null) return null;
  try {
    const stack = JSON.parse(text) as StackDescription;
    if (isUsable(stack)) return stack;
  } catch {
    // Not JSON, or a part is missing.
  }
  throw new TrustMonitorError('input.malformed', `${paths.stackFile} does not describe a stack`, {
    where: paths.stackFile,
    hint: 'it is written again at the next start; until then name the API with --url',
  });
}

/** Checks only the fields that other commands rely on. */
function isUsable({ apiUrl, coordinators, pids, demo }: StackDescription): boolean {
  return (
    URL.canParse(apiUrl) &&
    coordinators.every(({ url, pid }) => URL.canParse(url) && typeof pid === 'number') &&
    Object.values(pids).every(Number.isInteger) &&
    (demo === null || (typeof demo.url === 'string' && URL.canParse(demo.controlUrl)))
  );
}
