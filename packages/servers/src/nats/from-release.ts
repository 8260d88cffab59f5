import { outbound } from '@trustmonitor/outbound';
import { hash } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { lastLines, runCommand } from '../run-command.ts';
import type { Log } from '../running-server.ts';
import { cached } from './cache.ts';
import { PINNED_NATS_SERVER, releaseFor, type ReleasePin } from './releases.ts';
import type { NatsSource } from './source.ts';

const DOWNLOAD_TIMEOUT_MS = 120_000;
/** Behind a firewall that drops packets, every start of a server waits this long. */
const ANSWER_TIMEOUT_MS = 10_000;

/** The project's release archive, pinned by version and SHA-256. A new pin is a new file in the cache. */
export const fromRelease: NatsSource = {
  name: 'the official release',
  async get({ cacheDir, log }) {
    const pin = releaseFor(process.platform, process.arch);
    if (pin === undefined) {
      const reason = `no pinned archive for ${process.platform}-${process.arch}`;
      return { found: false, reason };
    }
    return cached(cacheDir, PINNED_NATS_SERVER, (folder) => fetchRelease(pin, folder, log));
  },
};

/** Downloads `pin`, verifies its hash, and only then unpacks it into `folder`. */
export async function fetchRelease(
  pin: ReleasePin,
  folder: string,
  log: Log,
): Promise<string | { reason: string }> {
  log(`downloading ${pin.url}`);
  const archive = await download(pin.url);
  if (!Buffer.isBuffer(archive)) return archive;

  const sha256 = hash('sha256', archive);
  if (sha256 !== pin.sha256) {
    return { reason: `${pin.url} has SHA-256 ${sha256}, not ${pin.sha256}; not used` };
  }
  const file = join(folder, 'release.tar.gz');
  await writeFile(file, archive);
  const unpack = await runCommand('tar', ['-xzf', file, '-C', folder, pin.member]);
  return unpack.ok
    ? join(folder, pin.member)
    : { reason: `tar failed: ${lastLines(unpack.stderr)}` };
}

async function download(url: string): Promise<Buffer | { reason: string }> {
  const stop = new AbortController();
  const limit = (ms: number) => setTimeout(() => stop.abort(new Error('timed out')), ms);
  let timer = limit(ANSWER_TIMEOUT_MS);
  try {
    const response = await outbound.request(url, { signal: stop.signal, followRedirects: true });
    clearTimeout(timer);
    timer = limit(DOWNLOAD_TIMEOUT_MS);
    if (response.ok) return Buffer.from(await response.body.arrayBuffer());
    response.discard();
    return { reason: `${url} answered ${response.status}` };
  } catch (error) {
    return { reason: `${url} could not be downloaded (${(error as Error).message})` };
  } finally {
    clearTimeout(timer);
  }
}
