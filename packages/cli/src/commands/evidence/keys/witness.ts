/** `trustmonitor keys witness add|list|remove`: manages external witnesses. */
import {
  formatVkey,
  keyIdOf,
  otherWitnessesOf,
  parseVkey,
  vouchedRing,
  type NamedWitness,
} from '@trustmonitor/evidence';
import { TrustMonitorError, type KeyRing } from '@trustmonitor/protocol';
import { Command, InvalidArgumentError } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';
import { withApiData, type ApiDataOptions } from '../../../platform/input/options.ts';
import { openChain } from './chain.ts';
import { changeRing } from './change.ts';
import { withRoot, type ChangeOptions } from './options.ts';

interface AddOptions extends ChangeOptions {
  readonly address: string;
}

export function witnessCommand(context: Context): Command {
  return new Command('witness')
    .description('manage external witnesses of the log')
    .addCommand(addCommand(context))
    .addCommand(listCommand(context))
    .addCommand(removeCommand(context));
}

function addCommand(context: Context): Command {
  return withRoot(new Command('add'))
    .description('add an external witness; at least one must then cosign the log')
    .argument('<vkey>', 'its key, as `witness serve` prints it')
    .requiredOption('--address <url>', 'its URL', addressOf)
    .action(async (vkey: string, options: AddOptions) => {
      const key = parseVkey(vkey);
      if (key.type === 'ed25519') {
        throw new TrustMonitorError('config.invalid', `${key.name} is the key of a log`, {
          where: '<vkey>',
          hint: 'use the key that `witness serve` prints on the other side',
        });
      }
      const witness = { name: key.name, key, url: options.address };
      await change(options, context, (known) => {
        if (known.some(({ name }) => name === key.name)) {
          throw new TrustMonitorError('config.invalid', `${key.name} is a witness already`);
        }
        return [...known, witness];
      });
      context.terminal.say(`${key.name} cosigns the log from the next checkpoint on.`);
    });
}

function removeCommand(context: Context): Command {
  return withRoot(new Command('delete'))
    .description('remove an external witness')
    .argument('<name>', 'as `keys witness list` shows it')
    .action(async (name: string, options: ChangeOptions) => {
      await change(options, context, (known) => {
        const rest = known.filter((one) => one.name !== name);
        if (rest.length < known.length) return rest;
        throw new TrustMonitorError('not_found', `${name} is not an external witness`, {
          hint: 'see `keys witness list`; for agents, use `agents delete`',
        });
      });
    });
}

/** Once the root lists witnesses, it also vouches for the agents. */
async function change(
  options: ChangeOptions,
  context: Context,
  to: (known: readonly NamedWitness[]) => readonly NamedWitness[],
): Promise<KeyRing> {
  return changeRing(options, context, ({ ring: { ring } }) => ({
    ring: vouchedRing(ring, { others: to(otherWitnessesOf(ring)) }),
  }));
}

function listCommand(context: Context): Command {
  return withApiData(new Command('list'))
    .description('list the witnesses of the log, and print the log’s key')
    .action(async (options: ApiDataOptions) => {
      const { terminal, settings } = context;
      const { ring } = await openChain(options, settings);
      const { logs = [], witnesses = [] } = ring.policy ?? {};
      const rows = witnesses.map(({ name, key, url = null }) => ({
        name,
        agent: ring.key(keyIdOf(key.publicKey))?.agent ?? null,
        url,
        vkey: formatVkey(key),
      }));
      if (options.json === true) {
        terminal.json({ logs: logs.map(formatVkey), witnesses: rows });
        return;
      }
      terminal.table(rows, [
        { title: 'WITNESS', cell: ({ name }) => name },
        { title: 'RUN BY', cell: ({ agent }) => (agent ? 'agent' : 'others') },
        { title: 'ADDRESS', cell: ({ url }) => url ?? '-' },
      ]);
      terminal.say('\nExternal witnesses need the log’s key:');
      for (const log of logs) terminal.print(formatVkey(log));
    });
}

function addressOf(text: string): string {
  if (URL.canParse(text) && /^https?:\/\/\S+$/i.test(text)) return text.replace(/\/+$/, '');
  throw new InvalidArgumentError('Write the URL in full, such as https://witness.example.');
}
