/** `trustmonitor regions edit` and `regions delete` */
import { route } from '@trustmonitor/client';
import type { TrustedKeyRing } from '@trustmonitor/evidence';
import { KeyRingResource, TrustMonitorError, type KeyRing } from '@trustmonitor/protocol';
import { Command, Option } from 'commander';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import { announcePlan } from '../../platform/api/region-plan.ts';
import type { Context } from '@trustmonitor/cli-base/context';
import { isDeferred, withRoot } from '../evidence/keys/options.ts';
import { dryRunOption, findRootKey, withSigning, type RegionOptions } from './regions-options.ts';

interface SetOptions extends RegionOptions {
  readonly name?: string;
  readonly private?: true;
  readonly public?: true;
  readonly team?: string | false;
}

interface RemoveOptions extends RegionOptions {
  readonly yes?: true;
}

export function setRegionCommand(context: Context): Command {
  return withRoot(new Command('edit'))
    .description('rename a region, make it private or public, or give it to a team')
    .argument('<region>', 'its id')
    .addOption(
      new Option('--name <name>', 'shown beside its id, in any script; "" removes it').conflicts([
        'draft',
        'request',
      ]),
    )
    .option('--private', 'check only the monitors that name it, also in its own network')
    .addOption(
      new Option('--public', 'also check the monitors that name no regions').conflicts('private'),
    )
    .addOption(
      new Option('--team <team>', 'the only team that may use this private region').conflicts([
        'draft',
        'request',
      ]),
    )
    .option('--no-team', 'let all teams use it')
    .option(...dryRunOption)
    .action((region: string, _own: unknown, command: Command) =>
      set(region, command.optsWithGlobals<SetOptions>(), context),
    );
}

export function removeRegionCommand(context: Context): Command {
  return withSigning(new Command('delete'))
    .description('remove a region, and revoke its agents')
    .argument('<region>', 'its name')
    .option('--yes', 'confirm the removal')
    .option(...dryRunOption)
    .action((region: string, _own: unknown, command: Command) =>
      remove(region, command.optsWithGlobals<RemoveOptions>(), context),
    );
}

async function set(region: string, options: SetOptions, context: Context): Promise<void> {
  const { terminal, settings } = context;
  const { name, team, private: isPrivate = false } = options;
  const access = {
    ...((isPrivate || options.public) && { private: isPrivate }),
    ...(team !== undefined && { team: team === false ? null : team }),
  };
  if (Object.keys(access).length === 0 && name === undefined) {
    throw new TrustMonitorError('config.invalid', 'there is nothing to change', {
      hint: 'add --name, --private, --public, --team ID or --no-team',
    });
  }
  const api = await connectApi(options, settings);
  const plan = await announcePlan(api, region, { action: 'change', ...access }, (line) =>
    terminal.say(line),
  );
  if (options.dryRun === true) return;
  if (plan.needsRoot) {
    const { changeNewestRing } = await import('../evidence/keys/change.ts');
    const { withPrivacy } = await import('@trustmonitor/evidence');
    await changeNewestRing(await findRootKey(options, context), context, ({ ring }) => ({
      ring: withPrivacy(ring, region, isPrivate),
    }));
    if (isDeferred(options)) return;
  }
  const change = { ...access, ...(name !== undefined && { name: name || null }) };
  await api.patch(route('/v1/regions/{region}', { region }), KeyRingResource, change);
  terminal.say(`Changed ${region}.`);
}

/** The steps of the coordinator's `fleet/regions/change.ts`, with a root key that the server need not have. */
async function remove(region: string, options: RemoveOptions, context: Context): Promise<void> {
  const { terminal, settings } = context;
  const api = await connectApi(options, settings);
  await announcePlan(api, region, { action: 'remove' }, (line) => terminal.say(line));
  if (options.dryRun === true) return;
  if (options.yes !== true) {
    throw new TrustMonitorError('config.invalid', `${region} was not removed`, {
      hint: 'to remove it, repeat the command with --yes',
    });
  }
  const { openChain } = await import('../evidence/keys/chain.ts');
  const { changeNewestRing, rootSigners } = await import('../evidence/keys/change.ts');
  const { listStrangers } = await import('../evidence/keys/invited/plan.ts');
  const { withPrivacy, withoutJoining } = await import('@trustmonitor/evidence');
  const chain = await openChain(options, settings);
  const signers = await rootSigners(
    await findRootKey(options, context),
    chain,
    chain.ring.document.root.keys,
  );
  // The plan has said what happens. The steps' own lines, such as "becomes private", would only confuse.
  const quiet = { ...context, terminal: { ...terminal, say: () => undefined } };
  const sign = async (change: (ring: TrustedKeyRing) => KeyRing): Promise<void> => {
    let strangers: string[] = [];
    await changeNewestRing({ ...options, signers }, quiet, ({ ring }) => {
      const leaving = ring.voters().filter((one) => one.region === region);
      strangers = listStrangers(ring, []).filter((name) =>
        leaving.every(({ agent }) => agent !== name),
      );
      return { ring: change(ring) };
    });
    if (strangers.length > 0)
      terminal.say(`The root’s signature also vouches for ${strangers.join(', ')}.`);
  };
  if (!chain.ring.isPrivate(region)) await sign((ring) => withPrivacy(ring, region, true));
  await api.post(route('/v1/regions/{region}/revoke', { region }), KeyRingResource);
  await sign((ring) => withoutJoining(ring, region));
  terminal.say(`Removed ${region}.`);
}
