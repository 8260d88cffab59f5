import { mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { lastLines, onPath, runCommand, type CommandResult } from '../run-command.ts';
import { cached } from './cache.ts';
import type { NatsSource, SearchContext } from './source.ts';

/**
 * Unpacks the distribution's package into the cache, without installing it or needing root. apt
 * verifies it with the machine's trusted keys.
 */
export const fromDebian: NatsSource = {
  name: 'the Debian or Ubuntu package',
  async get(context) {
    const apt = await onPath('apt-get', context.env);
    const dpkg = await onPath('dpkg', context.env);
    if (apt === undefined || dpkg === undefined) {
      return { found: false, reason: 'no apt-get and dpkg here' };
    }
    return cached(context.cacheDir, 'debian', (folder) => fetch({ apt, dpkg, folder, context }));
  },
};

interface Job {
  readonly apt: string;
  readonly dpkg: string;
  readonly folder: string;
  readonly context: SearchContext;
}

async function fetch(job: Job): Promise<string | { reason: string }> {
  let failure = await download(job, []);
  if (failure !== undefined) {
    // Container images have no package lists, and stale lists refer to removed packages.
    job.context.log('fetching current package lists into a private folder (apt-get update)');
    const ownState = await privateState(job.folder);
    // Ignore the result: one broken third-party list must not fail the download.
    await aptGet(job, [...ownState, 'update']);
    failure = await download(job, ownState);
  }
  if (failure !== undefined) return { reason: failure };

  const archive = (await readdir(job.folder)).find((name) => name.endsWith('.deb'));
  if (archive === undefined) return { reason: 'apt-get downloaded no package' };
  const unpacked = join(job.folder, 'unpacked');
  const unpack = await runCommand(job.dpkg, ['-x', join(job.folder, archive), unpacked], {
    env: job.context.env,
  });
  return unpack.ok
    ? join(unpacked, 'usr/sbin/nats-server')
    : { reason: `dpkg -x failed: ${lastLines(unpack.stderr)}` };
}

/** Returns why it failed, or `undefined`. */
async function download(job: Job, state: readonly string[]): Promise<string | undefined> {
  const offer = await aptGet(job, [...state, 'download', '--print-uris', 'nats-server']);
  // One line: 'uri' file-name bytes hash.
  const bytes = /^'[^']+' \S+ (\d+)/m.exec(offer.stdout)?.[1];
  if (!offer.ok || bytes === undefined) {
    return `apt-get knows no package nats-server: ${lastLines(offer.stderr, 1)}`;
  }
  const megabytes = (Number(bytes) / 1e6).toFixed(1);
  job.context.log(
    `fetching the nats-server package from your distribution's mirror (${megabytes} MB), ` +
      `unpacking it into ${job.context.cacheDir}`,
  );
  const result = await aptGet(job, [...state, 'download', 'nats-server']);
  return result.ok ? undefined : `apt-get download failed: ${lastLines(result.stderr)}`;
}

function aptGet(job: Job, args: readonly string[]): Promise<CommandResult> {
  return runCommand(job.apt, args, {
    cwd: job.folder,
    env: { ...job.context.env, LC_ALL: 'C' },
    timeoutMs: 180_000,
  });
}

/** apt options that keep its lists and caches in `folder`, apart from the system's. */
async function privateState(folder: string): Promise<string[]> {
  const state = join(folder, 'apt');
  await mkdir(join(state, 'lists/partial'), { recursive: true });
  await mkdir(join(state, 'cache/archives/partial'), { recursive: true });
  const settings = [
    `Dir::State=${state}`,
    `Dir::State::lists=${state}/lists`,
    'Dir::State::status=/var/lib/dpkg/status',
    `Dir::Cache=${state}/cache`,
    // Update hooks apply only to the system's lists.
    'APT::Update::Post-Invoke=',
    'APT::Update::Post-Invoke-Success=',
    // Run by root, apt would drop to a user who cannot enter this folder.
    'APT::Sandbox::User=root',
  ];
  return settings.flatMap((setting) => ['-o', setting]);
}
