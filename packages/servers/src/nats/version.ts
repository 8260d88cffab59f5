import { isVersionAtLeast } from '@trustmonitor/protocol';
import { runCommand } from '../run-command.ts';
import type { SourceResult } from './source.ts';

/** The oldest server we run on: Debian 12's, and the oldest the whole test suite has passed on. */
export const OLDEST_NATS_SERVER = '2.9.10';

/** Parses the output of `--version`: `nats-server: v2.9.10`. */
export async function natsServerVersion(binary: string): Promise<string | undefined> {
  const answer = await runCommand(binary, ['--version'], { timeoutMs: 10_000 });
  return /^nats-server: v?(\d+\.\d+\.\d+\S*)/m.exec(answer.stdout)?.[1];
}

export const isNewEnough = (version: string): boolean =>
  isVersionAtLeast(version, OLDEST_NATS_SERVER);

/** Accepts a binary that runs and is new enough. */
export async function inspectBinary(path: string): Promise<SourceResult> {
  // Some spawn errors, such as ENOTDIR, are thrown instead of returned.
  const version = await natsServerVersion(path).catch(() => undefined);
  if (version === undefined) {
    return { found: false, reason: `${path} does not run as a nats-server` };
  }
  if (isNewEnough(version)) return { found: true, path, version };
  const reason = `${path} is nats-server ${version}; ${OLDEST_NATS_SERVER} or newer is needed`;
  return { found: false, reason };
}
