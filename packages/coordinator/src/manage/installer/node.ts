/** Node.js for machines that have none, compressed: the server's own, or that of another platform from its makers. */
import { execFile } from 'node:child_process';
import { createReadStream, createWriteStream } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { promisify } from 'node:util';
import { createGzip } from 'node:zlib';
import { OutboundError, type Reply } from '@trustmonitor/outbound';
import { outside } from '../../platform/runtime/outside.ts';
import { CHUNK_BYTES, type CachedFile, type FileCache } from './file-cache.ts';
import { fetchNpmBuild, NPM_BUILDS, requireChecksum } from './node-builds.ts';

const MAKERS = 'https://nodejs.org/dist';
const FETCHED_PLATFORMS = ['linux-x64', 'linux-arm64', 'darwin-x64', 'darwin-arm64'] as const;
export const OWN_PLATFORM = `${process.platform}-${process.arch}`;
export const NODE_PLATFORMS: ReadonlySet<string> = new Set([...FETCHED_PLATFORMS, OWN_PLATFORM]);

/** Level 1 leaves 57 MB of 154. Higher levels save little more, and take much longer. */
const GZIP = { level: 1, chunkSize: CHUNK_BYTES };
const CHECKSUMS_LIMIT_MS = 15_000;
const ARCHIVE_LIMIT_MS = 900_000;
const MAX_CHECKSUMS_BYTES = 65_536;

type Platform = (typeof FETCHED_PLATFORMS)[number];

/** `mirror` has the layout of nodejs.org/dist. If it is set, no other source is asked. */
export function prepareNode(
  platform: string,
  mirror: string | null,
  cache: FileCache,
): Promise<CachedFile> {
  return cache.get(`node-${platform}.gz`, process.version, async (scratch) => {
    const program = await findProgram(platform, mirror, scratch);
    return createReadStream(program, { highWaterMark: CHUNK_BYTES }).compose(createGzip(GZIP));
  });
}

async function findProgram(name: string, mirror: string | null, scratch: string): Promise<string> {
  const platform = FETCHED_PLATFORMS.find((one) => one === name);
  if (platform === undefined || (name === OWN_PLATFORM && (await isSelfContained()))) {
    return process.execPath;
  }
  const release = `${mirror ?? MAKERS}/${process.version}`;
  const checksums = await readChecksums(release).catch((error: unknown) => {
    if (mirror === null && error instanceof OutboundError) return null;
    throw error;
  });
  return checksums === null
    ? unpack(await fetchNpmBuild(NPM_BUILDS[platform], scratch), 'package/bin/node', scratch)
    : fetchRelease(release, checksums, platform, scratch);
}

/** A distribution's or Homebrew's build needs their libraries, and Alpine's needs musl. */
async function isSelfContained(): Promise<boolean> {
  const usesSharedLibraries = Object.entries(process.config.variables).some(
    ([name, value]) => name.startsWith('node_shared') && String(value) === 'true',
  );
  const mapped = await readFile('/proc/self/maps', 'latin1').catch(() => '');
  return !usesSharedLibraries && !mapped.includes('/ld-musl-');
}

async function readChecksums(release: string): Promise<string> {
  const reply = await get(`${release}/SHASUMS256.txt`, CHECKSUMS_LIMIT_MS);
  return Buffer.from((await reply.bytes(MAX_CHECKSUMS_BYTES)) ?? []).toString();
}

async function fetchRelease(
  release: string,
  checksums: string,
  platform: Platform,
  scratch: string,
): Promise<string> {
  const stem = `node-${process.version}-${platform}`;
  const name = `${stem}.tar.gz`;
  const line = checksums.split(/\r?\n/).find((one) => one.endsWith(`  ${name}`));
  if (line === undefined) throw new Error(`SHASUMS256.txt does not list ${name}`);
  const archive = join(scratch, name);
  const { body } = await get(`${release}/${name}`, ARCHIVE_LIMIT_MS);
  await pipeline(body, createWriteStream(archive));
  await requireChecksum(archive, line.slice(0, 64), name);
  return unpack(archive, `${stem}/bin/node`, scratch);
}

/** Throws `OutboundError`, also for a refusal: a company's proxy answers 403 for hosts that it blocks. */
async function get(url: string, limitMs: number): Promise<Reply> {
  const signal = AbortSignal.timeout(limitMs);
  const reply = await outside.setting.request(url, { signal, followRedirects: true });
  if (reply.ok) return reply;
  reply.discard();
  const { host, pathname } = new URL(url);
  throw new OutboundError('EHTTP', `${host}${pathname} answered HTTP ${reply.status}`);
}

async function unpack(archive: string, member: string, folder: string): Promise<string> {
  await promisify(execFile)('tar', ['-xzf', archive, '-C', folder, member]);
  await rm(archive);
  return join(folder, member);
}
