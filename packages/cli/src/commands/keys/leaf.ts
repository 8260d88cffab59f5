/** `trustmonitor keys leaf`: what lets a leaf server of the broker in. */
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
import { action, type Context } from '../../context.ts';
import { dataOption, positiveInteger } from '../../input/options.ts';
import { readIfThere, writeWhole } from '../../stack/files.ts';
import { pathsOf } from '../../stack/paths.ts';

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
    .requiredOption('--region <name>', 'the region that it stands in')
    .requiredOption('--agent <name...>', 'the agents that connect to it, and no others')
    .option('--days <n>', 'how long it is good', positiveInteger, 365)
    .addOption(
      new Option('--shards <n>', 'TM_SHARDS of the coordinators')
        .choices(SHARD_CHOICES)
        .default(`${SHARD_COUNT}`),
    )
    .option('-o, --output <file>', 'where it is written (leaf-REGION.creds in the data folder)')
    .option(...dataOption)
    .addHelpText('after', NOTES)
    .action(
      action(context, async (options: Options) => {
        const { settings, terminal } = context;
        const made = await makeLeafCredential({
          dataDirectory: options.data ?? settings.dataDirectory,
          region: options.region,
          agents: options.agent,
          days: options.days,
          shards: Number(options.shards),
          output: options.output ?? null,
        });
        terminal.say(
          `Wrote ${made.file}, good until ${made.expiresAt}: for the leaf server alone.`,
        );
        terminal.say(
          made.systemFile === null
            ? 'Without keys/nats-system.nk the leaf server cannot disconnect revoked agents.'
            : `Wrote ${made.systemFile}: as system.creds, it lets the server receive revocations.`,
        );
        terminal.print(`NATS_ACCOUNT=${made.account}`);
        return undefined;
      }),
    );
}

const NOTES = `
It needs keys/nats-account.nk of the data folder. The leaf server runs deploy/nats/leaf.conf, with this
file as leaf.creds and NATS_ACCOUNT in its environment. When an agent is added, make it again with all names.`;

const DAY_MS = 86_400_000;

export interface LeafOptions {
  readonly dataDirectory: string;
  readonly region: string;
  readonly agents: readonly string[];
  readonly days: number;
  readonly shards: number;
  /** Null for `leaf-REGION.creds` in the data folder. */
  readonly output: string | null;
}

export interface LeafCredential {
  readonly file: string;
  /** For its link to the system account; null without that account's seed. */
  readonly systemFile: string | null;
  /** The network's account at the broker, which the leaf server has to name. */
  readonly account: string;
  readonly expiresAt: string;
}

/** Throws `config.invalid` for what is no name, `key.missing` without the account's seed. */
async function makeLeafCredential(options: LeafOptions): Promise<LeafCredential> {
  const { region, agents, days } = options;
  requireSlug('--region', region);
  for (const agent of agents) requireSlug('--agent', agent);
  const paths = pathsOf(options.dataDirectory);
  const accountSeed = await readIfThere(paths.natsAccountSeedFile);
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
    ...leafPermissions(region, agents, options.shards),
  });
  const made = { file, account: accountOf(accountSeed), expiresAt: formatTimestamp(expiresAtMs) };
  const systemSeed = await readIfThere(paths.natsSystemSeedFile);
  if (systemSeed === null) return { ...made, systemFile: null };
  const systemFile = `${file.replace(/\.creds$/, '')}.system.creds`;
  await writeCredentials(systemFile, systemSeed, { ...user, ...LEAF_REVOCATIONS });
  return { ...made, systemFile };
}

async function writeCredentials(
  file: string,
  accountSeed: string,
  user: Omit<BrokerUser, 'nkey'>,
): Promise<void> {
  const seed = createNkeySeed();
  const credential = await issueCredential(accountSeed, { ...user, nkey: publicNkey(seed) });
  await writeWhole(file, new TextDecoder().decode(credentialFile(credential, seed)), 0o600);
}

const slugParser = parserOf(Slug);

function requireSlug(where: string, name: string): void {
  const fits: boolean = slugParser.check(name);
  if (fits) return;
  throw new TrustMonitorError('config.invalid', `${where} is "${name}", which is no name`, {
    where,
    hint: 'names are 1 to 63 lower-case letters, digits and dashes',
  });
}
