/** `trustmonitor agents function lambda|workers`: has the root name a new key, and writes the folder to deploy. */
import { chmod, mkdir, readFile, readdir, writeFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { MAX_CLOCK_SKEW_MS, jwkOf, type TrustedKeyRing } from '@trustmonitor/evidence';
import { loadOrCreateSigner } from '@trustmonitor/evidence/node';
import {
  BorrowedPlacesResource,
  FUNCTION_OPERATOR,
  GLOBALPING,
  PUSH,
  Slug,
  TrustMonitorError,
  formatTimestamp,
  parseTimestamp,
  parserOf,
  type FunctionSettings,
  type RingKey,
  type RootKey,
} from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { openChain } from '../../evidence/keys/chain.ts';
import { changeRing } from '../../evidence/keys/change.ts';
import { withRoot, type ChangeOptions } from '../../evidence/keys/options.ts';
import { PLATFORMS } from './platforms.ts';
import { votingGroupOption } from '../../../platform/input/options.ts';

const KEY_FILE = 'vote.key';
/** A Worker's name has at most 63 characters, with our prefix. */
const MAX_NAME = 50;

type PlatformName = keyof typeof PLATFORMS;

interface Options extends ChangeOptions {
  readonly name: string;
  readonly votingGroup: string;
  readonly output?: string;
  readonly place?: string;
  readonly allowTargets?: readonly string[];
}

export function createCommand(context: Context, platform: PlatformName): Command {
  const { title, group, placeHelp } = PLATFORMS[platform];
  return withRoot(new Command(platform))
    .addOption(votingGroupOption().default(group))
    .description(`write a function agent for ${title}; run it again to update the code`)
    .option('--name <name>', 'its name as an agent and as a region', platform)
    .option('--place <name>', placeHelp)
    .option('--output <folder>', 'where to write it (trustmonitor-NAME)')
    .option('--allow-targets <target...>', 'private networks and names that it may check')
    .action((_own: unknown, command: Command) =>
      create(platform, command.optsWithGlobals<Options>(), context),
    );
}

async function create(platform: PlatformName, options: Options, context: Context): Promise<void> {
  const { terminal, settings } = context;
  const { name, output = `trustmonitor-${name}`, allowTargets = [] } = options;
  const { code, deploy, files } = PLATFORMS[platform];
  requireNames(options);
  // Throws for an entry that would stop the deployed function.
  (await import('@trustmonitor/probes/borrowed')).createGuard({ allow: allowTargets });
  const bundle = await readFile(
    new URL(`../dist/functions/${platform}.mjs`, import.meta.resolve('@trustmonitor/agent')),
    'utf8',
  );
  const api = await connectApi(options, settings);
  const { jobKey } = await api.get('/v1/borrowed-places', BorrowedPlacesResource);
  const { ring } = await openChain(options, settings);

  const folder = await openFolder(resolve(output));
  const key = jwkOf(loadOrCreateSigner(join(folder, KEY_FILE)).publicKey);
  if (!isEnrolled(ring, key, name)) await enrol(key, options, context);

  const voteKey = await readFile(join(folder, KEY_FILE), 'utf8');
  const own = { network: ring.network, agent: name, region: name, voteKey, jobKey, allowTargets };
  const written = {
    ...files(name, options.place),
    [code]: `const TM_FUNCTION = ${JSON.stringify(own satisfies FunctionSettings)};\n${bundle}`,
  };
  for (const [path, text] of Object.entries(written)) {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await writeFile(join(folder, path), text);
  }
  // Lambda runs as another user. The folder keeps others out.
  await chmod(join(folder, code), 0o644);
  terminal.say(`Wrote ${folder}. It holds the function's private key. Deploy it from there:`);
  terminal.print(`  ${deploy}`);
  terminal.say('Then connect it, with the URL that the deployment prints:');
  terminal.print(`  ${settings.commandName} agents function connect ${name} URL`);
}

function requireNames({ name, votingGroup: group }: Options): void {
  const isSlug = (text: string): boolean => parserOf(Slug).check(text);
  for (const [where, value] of Object.entries({ '--name': name, '--voting-group': group })) {
    if (isSlug(value) && value.length <= MAX_NAME && value !== PUSH.agent && value !== GLOBALPING)
      continue;
    throw new TrustMonitorError('input.invalid', `"${value}" cannot be used for ${where}`, {
      where,
      hint: `Write up to ${MAX_NAME} lower-case letters, digits and dashes, such as lambda-us.`,
    });
  }
}

/** A new or empty folder, or one that this command wrote. */
async function openFolder(folder: string): Promise<string> {
  await mkdir(folder, { recursive: true });
  const there = await readdir(folder);
  if (there.length > 0 && !there.includes(KEY_FILE)) {
    throw new TrustMonitorError('config.invalid', `${folder} has other files`, {
      where: '--output',
      hint: 'Name a new folder.',
    });
  }
  await chmod(folder, 0o700);
  loadOrCreateSigner(join(folder, KEY_FILE));
  await writeFile(join(folder, '.gitignore'), '*\n');
  return folder;
}

/** Throws `agent.exists` if the key or the name is another's. */
function isEnrolled(ring: TrustedKeyRing, { kid }: RootKey, name: string): boolean {
  const { keys, delegation } = ring.document;
  const known = keys.find((key) => key.kid === kid);
  if (known?.agent === name && ring.isTrusted(known)) return true;
  const isTaken =
    keys.some(({ agent, region }) => agent === name || region === name) ||
    delegation?.regions.some(({ region }) => region === name) === true;
  if (known === undefined && !isTaken) return false;
  const what = isTaken
    ? `the name ${name} is taken`
    : `the folder is that of ${known?.agent ?? '-'}`;
  throw new TrustMonitorError('agent.exists', what, {
    hint: 'Choose another --name and folder. To update a function, give its folder as --output.',
  });
}

/** By the root, so that the function's votes are worth as much as any named agent's. */
async function enrol(jwk: RootKey, options: Options, context: Context): Promise<void> {
  const { name, votingGroup: group } = options;
  await changeRing(options, context, ({ ring: { ring } }, issuedAt) => {
    const start = formatTimestamp(parseTimestamp(issuedAt) - MAX_CLOCK_SKEW_MS);
    const key: RingKey = {
      ...jwk,
      role: 'agent-vote',
      agent: name,
      region: name,
      group,
      operator: FUNCTION_OPERATOR,
      validFor: { start, end: null },
      revokedAtLogSize: null,
    };
    return { ring: { ...ring, keys: [...ring.keys, key] } };
  });
}
