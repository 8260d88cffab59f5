/**
 * Unpacks packages of Debian or Ubuntu into a folder, without installing them or needing root. apt verifies them with
 * the machine's trusted keys.
 */
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { lastLines, onPath, runCommand, type CommandResult } from './run-command.ts';
import type { SearchContext } from './running-server.ts';

export type AptGet = (args: readonly string[]) => Promise<CommandResult>;

export interface Wanted {
  /** For messages. */
  readonly name: string;
  /** The packages to unpack; by default the one of that name. */
  readonly select?: (aptGet: AptGet) => Promise<readonly string[]>;
  /** The machine's own lists are not tried first: they may predate an update. */
  readonly needsCurrentLists?: boolean;
}

/** In an unpacked folder: the file names of its packages, which include their versions. */
const CONTENTS = 'packages.txt';

const PATIENCE = ['-o', 'Acquire::http::Timeout=30', '-o', 'Acquire::Retries=1'];

export async function hasApt(env: NodeJS.ProcessEnv): Promise<boolean> {
  return (await onPath('apt-get', env)) !== undefined && (await onPath('dpkg', env)) !== undefined;
}

/** Returns the root of their files, below the empty `folder`. */
export async function unpackPackages(
  wanted: Wanted,
  folder: string,
  context: SearchContext,
): Promise<string | { readonly reason: string }> {
  const options = optionsIn(folder, context);
  let failure =
    wanted.needsCurrentLists === true
      ? 'not tried'
      : await download(wanted, aptWith([], folder, context), context);
  if (failure !== undefined) {
    // Container images have no package lists, and stale lists refer to removed packages.
    context.log('fetching current package lists into a private folder (apt-get update)');
    failure = await download(wanted, await fetchLists(folder, context), context);
  }
  if (failure !== undefined) return { reason: failure };

  const archives = (await readdir(folder)).filter((name) => name.endsWith('.deb'));
  if (archives.length === 0) return { reason: 'apt-get downloaded no package' };
  const unpacked = join(folder, 'unpacked');
  for (const archive of archives) {
    const { ok, stderr } = await runCommand(
      'dpkg',
      ['-x', join(folder, archive), unpacked],
      options,
    );
    if (!ok) return { reason: `dpkg -x failed: ${lastLines(stderr)}` };
  }
  await writeFile(join(unpacked, CONTENTS), archives.toSorted().join('\n'));
  return unpacked;
}

/** Whether the mirror offers other packages than those in `unpacked`. Keeps its lists in the empty `folder`. */
export async function hasUpdate(
  wanted: Wanted,
  unpacked: string,
  folder: string,
  context: SearchContext,
): Promise<boolean> {
  const offer = await findOffer(wanted, await fetchLists(folder, context));
  if (typeof offer === 'string') throw new Error(offer);
  const contents = await readFile(join(unpacked, CONTENTS), 'utf8').catch(() => '');
  return offer.files.toSorted().join('\n') !== contents;
}

/** Without a time limit: apt gives up by itself on a mirror that is silent. */
const optionsIn = (folder: string, { env }: SearchContext) => ({
  cwd: folder,
  env: { ...env, LC_ALL: 'C' },
  timeoutMs: 0,
});

const aptWith =
  (state: readonly string[], folder: string, context: SearchContext): AptGet =>
  (args) =>
    runCommand('apt-get', [...state, ...args, ...PATIENCE], optionsIn(folder, context));

async function fetchLists(folder: string, context: SearchContext): Promise<AptGet> {
  const aptGet = aptWith(await privateState(folder), folder, context);
  // Ignore the result: one broken third-party list must not fail the download.
  await aptGet(['update']);
  return aptGet;
}

/** Returns why there is none as a string. */
async function findOffer({ name, select }: Wanted, aptGet: AptGet) {
  const packages = (await select?.(aptGet)) ?? [name];
  if (packages.length === 0) return `apt-get knows no suitable package ${name}`;
  const offer = await aptGet(['download', '--print-uris', ...packages]);
  // A line for each: 'uri' file-name bytes hash.
  const lines = [...offer.stdout.matchAll(/^'[^']+' (\S+) (\d+)/gm)];
  if (!offer.ok || lines.length === 0) {
    return `apt-get knows no package ${name}: ${lastLines(offer.stderr, 1)}`;
  }
  const bytes = lines.reduce((sum, line) => sum + Number(line[2]), 0);
  return { packages, bytes, files: lines.map(([, file = '']) => file) };
}

/** Returns why it failed, or `undefined`. */
async function download(
  wanted: Wanted,
  aptGet: AptGet,
  { log, cacheDir }: SearchContext,
): Promise<string | undefined> {
  const offer = await findOffer(wanted, aptGet);
  if (typeof offer === 'string') return offer;
  const megabytes = (offer.bytes / 1e6).toFixed(1);
  log(
    `fetching the ${wanted.name} package from your distribution's mirror (${megabytes} MB), ` +
      `unpacking it into ${cacheDir}`,
  );
  const result = await aptGet(['download', ...offer.packages]);
  return result.ok ? undefined : `apt-get download failed: ${lastLines(result.stderr)}`;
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
