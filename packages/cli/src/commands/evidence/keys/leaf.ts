/** `trustmonitor keys leaf`: issues the credentials of a NATS leaf server. */
import {
  LEAF_REVOCATIONS,
  accountOf,
  createNkeySeed,
  credentialFile,
  issueCredential,
  publicNkey,
  type BrokerUser,
} from '@trustmonitor/bus';
import {
  DAY_MS,
  formatTimestamp,
  leafPermissions,
  parserOf,
  SHARD_CHOICES,
  SHARD_COUNT,
  Slug,
  TrustMonitorError,
} from '@trustmonitor/protocol';
import { Command, Option } from 'commander';
import { join } from 'node:path';
import { localPaths } from '@trustmonitor/cli-base/api/locate';
import type { Context } from '@trustmonitor/cli-base/context';
import { dataOption, positiveInteger } from '../../../platform/input/options.ts';
import { readIfExists, writeAtomically } from '@trustmonitor/cli-base/data-folder/files';

interface Options {
  readonly data?: string;
  readonly region: string;
  readonly agent: readonly string[];
  readonly days: number;
  readonly shards: string;
  readonly output?: string;
}

export function leafCommand(context: Context): Command {
  return new Command('leaf')
    .description('create the broker credential of a leaf server for the agents of a region')
    .requiredOption('--region <name>', 'the region of the leaf server')
    .requiredOption('--agent <name...>', 'the agents that connect to it, and no others')
    .option('--days <n>', 'how long it is valid', positiveInteger, 365)
    .addOption(
      new Option('--shards <n>', 'TM_SHARDS of the coordinators')
        .choices(SHARD_CHOICES)
        .default(`${SHARD_COUNT}`),
    )
    .option('-o, --output <file>', 'where it is written (leaf-REGION.creds in the data folder)')
    .option(...dataOption)
    .addHelpText('after', NOTES)
    .action((options: Options) => createLeaf(options, context));
}

const NOTES = `
It needs keys/nats-account.nk of the data folder. The leaf server runs deploy/nats/leaf.conf, with this
file as leaf.creds and NATS_ACCOUNT in its environment. When an agent is added, create it again with all names.`;

/** Throws `config.invalid` for an invalid name, and `key.missing` without the account's seed. */
async function createLeaf(options: Options, { settings, terminal }: Context): Promise<void> {
  const { region, agent: agents, days } = options;
  requireSlug('--region', region);
  for (const agent of agents) requireSlug('--agent', agent);
  const paths = localPaths(options, settings);
  const accountSeed = await readIfExists(paths.natsAccountSeedFile);
  if (accountSeed === null) {
    throw new TrustMonitorError('key.missing', `there is no ${paths.natsAccountSeedFile}`, {
      where: paths.natsAccountSeedFile,
      hint: 'name the folder of the key ceremony with --data',
    });
  }
  const expiresAtMs = Date.now() + days * DAY_MS;
  const user = { name: `leaf-${region}`, expiresAtMs };
  const file = options.output ?? join(paths.root, `leaf-${region}.creds`);
  await writeCredentials(file, accountSeed, {
    ...user,
    ...leafPermissions(region, agents, Number(options.shards)),
  });
  const expiresAt = formatTimestamp(expiresAtMs);
  terminal.say(`Wrote ${file}, valid until ${expiresAt}. Use it only on the leaf server.`);
  const systemSeed = await readIfExists(paths.natsSystemSeedFile);
  if (systemSeed === null) {
    terminal.say('Without keys/nats-system.nk the leaf server cannot disconnect revoked agents.');
  } else {
    const systemFile = `${file.replace(/\.creds$/, '')}.system.creds`;
    await writeCredentials(systemFile, systemSeed, { ...user, ...LEAF_REVOCATIONS });
    terminal.say(`Wrote ${systemFile}: as system.creds, it lets the server receive revocations.`);
  }
  terminal.print(`NATS_ACCOUNT=${accountOf(accountSeed)}`);
}

async function writeCredentials(
  file: string,
  accountSeed: string,
  user: Omit<BrokerUser, 'nkey'>,
): Promise<void> {
  const seed = createNkeySeed();
  const credential = await issueCredential(accountSeed, { ...user, nkey: publicNkey(seed) });
  await writeAtomically(file, new TextDecoder().decode(credentialFile(credential, seed)), 0o600);
}

const slugParser = parserOf(Slug);

function requireSlug(where: string, name: string): void {
  const fits: boolean = slugParser.check(name);
  if (fits) return;
  throw new TrustMonitorError(
    'config.invalid',
    `${where} is "${name}", which is not a valid name`,
    {
      where,
      hint: 'names are 1 to 63 lower-case letters, digits and dashes',
    },
  );
}
