/** `trustmonitor regions add|wait`: the root signs a new region, and vouches for the agent that joins with its line. */
import { route } from '@trustmonitor/client';
import {
  KeyRingResource,
  OWN_REGION,
  PRIVATE_OPERATOR,
  parserOf,
  Slug,
  TrustMonitorError,
  type JoinTokenResource,
  type KeyRing,
} from '@trustmonitor/protocol';
import { Command, Option } from 'commander';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import { announcePlan } from '../../platform/api/region-plan.ts';
import type { Context } from '@trustmonitor/cli-base/context';
import { dryRunOption, findRootKey, withSigning, type RegionOptions } from './regions-options.ts';
import { jsonOption, withApi, votingGroupOption } from '../../platform/input/options.ts';

interface Options extends RegionOptions {
  readonly name?: string;
  readonly votingGroup?: string;
  readonly private?: boolean;
  readonly team?: string;
  readonly operator?: string;
  readonly wait: boolean;
  readonly json?: boolean;
}

export function addRegionCommand(context: Context): Command {
  return withSigning(new Command('add'))
    .addOption(votingGroupOption(' (default: its id)'))
    .description(
      'add a region, print the command that joins its first agent, and sign that agent’s keys',
    )
    .argument('<region>', 'its id, such as eu-west')
    .option('--name <name>', 'shown beside its id, in any script')
    .option('--private', 'check only the monitors that name it, also in its own network')
    .option('--team <team>', 'the only team that may use this private region')
    .addOption(new Option('--operator <name>', 'who runs agents there').conflicts('private'))
    .addOption(
      new Option(
        '--request <file>',
        'write the change there unsigned, to sign it on another machine',
      ).conflicts(['rootKey', 'team', 'name']),
    )
    .option('--no-wait', 'return at once on a terminal too; the root still vouches')
    .option(...jsonOption)
    .option(...dryRunOption)
    .action((region: string, _own: unknown, command: Command) =>
      add(region, command.optsWithGlobals<Options>(), context),
    );
}

export function waitCommand(context: Context): Command {
  return withApi(new Command('wait'))
    .description('wait until the agent of a new region is online and its keys are signed')
    .argument('<region>', 'its name')
    .action(async (region: string, _own: unknown, command: Command) => {
      const { awaitRegion } = await import('./regions-vouch.ts');
      await awaitRegion(region, command.optsWithGlobals<RegionOptions>(), context);
    });
}

async function add(region: string, options: Options, context: Context): Promise<void> {
  const { terminal, settings } = context;
  const { votingGroup: group = region, private: isPrivate = false, team, name } = options;
  requireName(region, 'the region');
  requireName(group, '--voting-group');
  // First, so that nothing is signed if no line can follow.
  const api = await connectApi(options, settings);
  const access = { private: isPrivate, ...(team !== undefined && { team }) };
  await announcePlan(api, region, { action: 'add', group, ...access }, (line) =>
    terminal.say(line),
  );
  if (options.dryRun === true) return;
  const { addRegion } = await import('../evidence/keys/region.ts');
  const { awaitRegion, checkStrangers, vouchOnJoin } = await import('./regions-vouch.ts');
  const signing = { ...(await findRootKey(options, context)), passphrases: {} };
  const operator = isPrivate ? PRIVATE_OPERATOR : (options.operator ?? null);
  const ring = await addRegion({ region, group, operator }, signing, context, (chain) =>
    checkStrangers(chain, api, options, context),
  );
  const vouch = `${settings.commandName} keys vouch`;
  if (options.request !== undefined) {
    terminal.say(`  ${settings.commandName} agents add --region ${region}`);
    terminal.say(`Once its agent is online, have the root vouch for it: ${vouch} --request FILE`);
    return;
  }
  if (isPrivate || name !== undefined) {
    const change = { ...access, ...(name !== undefined && { name }) };
    await api.patch(route('/v1/regions/{region}', { region }), KeyRingResource, change);
  }
  const token = await api.invite({ region });
  const isAwaited =
    ring.succession === 'witnessed' &&
    (await vouchOnJoin({ ...token, ring }, api, signing, context));
  if (options.json === true) terminal.json(token);
  else printInvitation(token, ring, isPrivate, context);
  terminal.say(
    isAwaited
      ? `The root vouches for that agent when it joins. Until then, and for an hour at most, a process on this machine holds the root key. To end that sooner: ${settings.commandName} agents tokens delete ${token.id}`
      : `One step is left. Once its agent is online, have the root vouch for it: ${vouch}`,
  );
  if (isAwaited && options.wait && terminal.stdoutIsTerminal)
    await awaitRegion(region, options, context);
}

function printInvitation(
  { region, install, container }: JoinTokenResource,
  ring: KeyRing,
  isPrivate: boolean,
  { terminal, settings }: Context,
): void {
  terminal.say(`\nRun this on a machine in ${region}, within an hour:`);
  terminal.print(install);
  terminal.say(`\nOr run its agent in a container:\n${container}\n`);
  if (settings.isInContainer && /^https?:\/\/localhost\b/.test(settings.publicUrl ?? '')) {
    terminal.say(
      'No other machine or container reaches localhost: start this one with -e TM_PUBLIC_URL=http://HOST:7070, ' +
        `and run \`agents add --region ${region}\`.`,
    );
  }
  if (isPrivate) {
    terminal.say(`To check a target from there, give its monitor \`regions: [${region}]\`.`);
  } else if (ring.keys.some(({ region: name }) => name === OWN_REGION)) {
    terminal.say(`Targets that only this network reaches stay with ${OWN_REGION}.`);
  }
}

function requireName(name: string, where: string): void {
  const message = `"${name}" is not a valid name`;
  if (parserOf(Slug).check(name)) return;
  throw new TrustMonitorError('config.invalid', message, {
    where,
    hint: 'use lower-case letters, digits and dashes, such as eu-west. --name takes any script',
  });
}
