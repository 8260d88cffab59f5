/** `trustmonitor keys region allow|disallow`: manages the regions that agents can join. */
import { jwkOf, withoutJoining } from '@trustmonitor/evidence';
import { loadOrCreateSigner } from '@trustmonitor/evidence/node';
import {
  TrustMonitorError,
  PRIVATE_OPERATOR,
  isMarkedPrivate,
  type Delegation,
  type KeyRing,
} from '@trustmonitor/protocol';
import { Command, Option } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';
import { MAX_AGENTS_PER_REGION } from '@trustmonitor/supervisor/stack/key-ring';
import type { Chain } from './chain.ts';
import { changeRing } from './change.ts';
import { withRoot, type ChangeOptions } from './options.ts';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import { announcePlan } from '../../../platform/api/region-plan.ts';
import { votingGroupOption } from '../../../platform/input/options.ts';

interface AddOptions extends ChangeOptions {
  readonly votingGroup: string;
  readonly operator?: string;
  readonly private?: boolean;
}

export function regionCommand(context: Context): Command {
  return new Command('region')
    .description('regions that agents can join')
    .addCommand(addCommand(context))
    .addCommand(removeCommand(context));
}

function addCommand(context: Context): Command {
  return withRoot(new Command('allow'))
    .addOption(votingGroupOption().makeOptionMandatory())
    .description('only let agents join a region; `regions add` also invites one and signs its keys')
    .argument('<region>', 'its name')
    .option('--operator <name>', 'who runs agents there')
    .addOption(
      new Option('--private', 'check only the monitors that name it').conflicts('operator'),
    )
    .action(async (region: string, options: AddOptions) => {
      const { votingGroup: group, operator = options.private === true ? PRIVATE_OPERATOR : null } =
        options;
      const change = { action: 'add', group, private: isMarkedPrivate({ operator }) } as const;
      const say = (line: string): void => context.terminal.say(line);
      await addRegion({ region, group, operator }, options, context, async ({ isServed }) => {
        if (isServed)
          await announcePlan(await connectApi(options, context.settings), region, change, say);
      });
      context.terminal.say(
        `Agents may join ${region}: ${context.settings.commandName} agents add --region ${region}`,
      );
      context.terminal.say(`Once one is online, run: ${context.settings.commandName} keys vouch`);
    });
}

function removeCommand(context: Context): Command {
  return withRoot(new Command('disallow'))
    .description('stop agents from joining a region; existing ones stay')
    .argument('<region>', 'its name')
    .action((region: string, options: ChangeOptions) => removeRegion(region, options, context));
}

type Region = Delegation['regions'][number];

/** Throws `config.invalid` if the region already exists. */
export function addRegion(
  region: Region,
  options: ChangeOptions,
  context: Context,
  beforeSigning?: (chain: Chain) => Promise<void>,
): Promise<KeyRing> {
  return changeRing(options, context, async (chain) => {
    const { paths } = chain;
    const ring = chain.ring.document;
    const delegation: Delegation = ring.delegation ?? {
      key: jwkOf(loadOrCreateSigner(paths.enrolmentKeyFile).publicKey),
      regions: [],
      maxAgentsPerRegion: MAX_AGENTS_PER_REGION,
      expires: ring.expires,
    };
    if (delegation.regions.some((known) => known.region === region.region)) {
      throw new TrustMonitorError('config.invalid', `agents may join ${region.region} already`, {
        hint: `to add an agent there, run \`trustmonitor agents add --region ${region.region}\`; its voting group and operator are not changed in place`,
      });
    }
    await beforeSigning?.(chain);
    const regions = [...delegation.regions, region];
    return { ring: { ...ring, delegation: { ...delegation, regions } } };
  });
}

/** Throws `not_found`. */
async function removeRegion(name: string, options: ChangeOptions, context: Context): Promise<void> {
  await changeRing(options, context, ({ ring }) => {
    if (ring.document.delegation?.regions.some(({ region }) => region === name) !== true) {
      throw new TrustMonitorError('not_found', `agents cannot join ${name} anyway`);
    }
    context.terminal.say(`No quorum changes: the agents of ${name} go on checking its monitors.`);
    return { ring: withoutJoining(ring, name) };
  });
}
