/** `trustmonitor keys vouch` */
import { vouchedRing } from '@trustmonitor/evidence';
import type { KeyRing } from '@trustmonitor/protocol';
import { Command, Option } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';
import { reportWitnesses } from '../../../platform/witnesses.ts';
import { changeNewestRing } from './change.ts';
import { vouchOnceJoined } from './first-vouch.ts';
import { withRoot, type ChangeOptions } from './options.ts';
import { runSigner } from './invited/signer.ts';

interface Options extends ChangeOptions {
  readonly voters: 'minority' | 'any';
  readonly invited?: boolean;
  readonly waitFor?: readonly string[];
}

export function vouchCommand(context: Context): Command {
  return withRoot(new Command('vouch'))
    .description('sign the keys of new agents and witnesses with the root key')
    .addOption(
      new Option('--voters <which>', 'how much voting power agents that join later may have')
        .choices(['minority', 'any'])
        .default('minority'),
    )
    .addOption(
      new Option(
        '--wait-for <region...>',
        'wait up to an hour for the first agent of each',
      ).conflicts(['voters', 'draft', 'request']),
    )
    .addOption(new Option('--invited').hideHelp())
    .addHelpText('after', NOTES)
    .action(async ({ voters, waitFor, invited, ...options }: Options) => {
      if (invited === true) {
        await runSigner(context);
        return;
      }
      if (waitFor !== undefined) {
        await vouchOnceJoined(waitFor, options, context);
        return;
      }
      const next = await changeNewestRing(options, context, ({ ring: { ring } }) => ({
        ring: withVoters(vouchedRing(ring), voters),
      }));
      const witnesses = next.keys.filter(
        ({ role, revokedAtLogSize }) => role === 'agent-witness' && revokedAtLogSize === null,
      );
      context.terminal.say(`The next version needs a majority of ${witnesses.length} witnesses.`);
      if ((options.draft ?? options.request) === undefined) await reportWitnesses(options, context);
    });
}

const NOTES = `
From then on a coordinator cannot name voters or witnesses by itself. Agents join, are replaced and
revoked with the same commands as before; run this again when some have.`;

function withVoters(ring: KeyRing, voters: Options['voters']): KeyRing {
  if (ring.delegation === undefined) return ring;
  const delegation = { ...ring.delegation };
  delete delegation.voters;
  if (voters === 'any') delegation.voters = voters;
  return { ...ring, delegation };
}
