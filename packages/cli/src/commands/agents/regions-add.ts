/** `trustmonitor regions add`: has the root sign a new region, and prints the line for its first agent. */
import { route } from '@trustmonitor/client';
import {
  KeyRingResource,
  OWN_REGION,
  PRIVATE_OPERATOR,
  parserOf,
  Slug,
  TrustMonitorError,
} from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectApi } from '../../platform/api/client.ts';
import { announcePlan } from '../../platform/api/region-plan.ts';
import type { Context } from '../../platform/context.ts';
import { dryRunOption, findRootKey, withSigning, type RegionOptions } from './regions-options.ts';

interface Options extends RegionOptions {
  readonly group?: string;
  readonly private?: boolean;
  readonly team?: string;
}

export function addRegionCommand(context: Context): Command {
  return withSigning(new Command('add'))
    .description('add a region, and print the command that joins its first agent')
    .argument('<region>', 'its name, such as eu-west')
    .option(
      '--group <name>',
      'its provider or network; one provider has one vote (default: its name)',
    )
    .option('--private', 'check only the monitors that name it, also in its own network')
    .option('--team <id>', 'the only team that may use this private region')
    .option(...dryRunOption)
    .action((region: string, _own: unknown, command: Command) =>
      add(region, command.optsWithGlobals<Options>(), context),
    );
}

async function add(region: string, options: Options, context: Context): Promise<void> {
  const { terminal, settings } = context;
  const { group = region, private: isPrivate = false, team } = options;
  requireName(region, 'the region');
  requireName(group, '--group');
  // First, so that nothing is signed if no line can follow.
  const api = await connectApi(options, settings);
  const access = { private: isPrivate, ...(team !== undefined && { team }) };
  await announcePlan(api, region, { action: 'add', group, ...access }, (line) =>
    terminal.say(line),
  );
  if (options.dryRun === true) return;
  const { addRegion } = await import('../evidence/keys/region.ts');
  const signing = await findRootKey(options, context);
  const operator = isPrivate ? PRIVATE_OPERATOR : null;
  const ring = await addRegion({ region, group, operator }, signing, context);
  if (isPrivate)
    await api.patch(route('/v1/regions/{region}', { region }), KeyRingResource, access);
  const { install, command, container } = await api.invite({ region });
  terminal.say(`\nRun this on a machine in ${region}, within an hour:`);
  terminal.print(install ?? command);
  if (container !== undefined) terminal.say(`\nOr run its agent in a container:\n${container}\n`);
  if (settings.isInContainer && /^https?:\/\/localhost\b/.test(settings.publicUrl ?? '')) {
    terminal.say(
      'No other machine or container reaches localhost: start this one with -e TM_PUBLIC_URL=http://HOST:7070, ' +
        `and run \`agents invite --region ${region}\`.`,
    );
  }
  if (isPrivate) {
    terminal.say(`To check a target from there, give its monitor \`regions: [${region}]\`.`);
  } else if (ring.keys.some(({ region: name }) => name === OWN_REGION)) {
    terminal.say(`Targets that only this network reaches stay with ${OWN_REGION}.`);
  }
  if (ring.succession === 'witnessed' && ring.delegation?.voters !== 'any') {
    terminal.say(`Then have the root vouch for its agent: ${settings.commandName} keys vouch`);
  }
}

function requireName(name: string, where: string): void {
  const message = `"${name}" is not a valid name`;
  if (parserOf(Slug).check(name)) return;
  throw new TrustMonitorError('config.invalid', message, {
    where,
    hint: 'use lower-case letters, digits and dashes, such as eu-west',
  });
}
