/** `trustmonitor incidents [mark|unmark]` */
import { route } from '@trustmonitor/client';
import { CORRECTION_NAMES, CorrectionList, type CorrectionKind } from '@trustmonitor/protocol';
import { Option, type Command } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';
import { incidentCommand } from './incident-command.ts';

const HELP = `
Status pages and SLOs then leave the outage out, and say so. Reports give both
figures, and credits follow the measured one. Nothing is deleted.

Example:
  $ trustmonitor incidents mark latest --as false-alarm --reason "mistyped URL"`;

const KINDS: Readonly<Record<string, CorrectionKind>> = {
  'false-alarm': 'false_alarm',
  'planned-work': 'planned_work',
};

export const markCommand = (context: Context): Command =>
  correctionCommand('mark', context)
    .description('mark an outage that is over as a false alarm or as planned work')
    .addOption(
      new Option('--as <kind>', 'what it was').choices(Object.keys(KINDS)).makeOptionMandatory(),
    )
    .addHelpText('after', HELP);

export const unmarkCommand = (context: Context): Command =>
  correctionCommand('unmark', context).description('count a marked outage as downtime again');

function correctionCommand(name: string, context: Context): Command {
  const { terminal, settings } = context;
  return incidentCommand(name, context, async (api, id, { json, as = '', reason = '' }) => {
    const kind = KINDS[as] ?? null;
    const answer = await api.post(route('/v1/incidents/{id}/corrections', { id }), CorrectionList, {
      kind,
      reason,
    });
    if (json === true) terminal.json(answer);
    else if (kind === null) terminal.say(`Incident ${id} counts as downtime again.`);
    else {
      terminal.say(
        `Marked incident ${id}: ${CORRECTION_NAMES[kind]}. Status pages and SLOs leave it out; credits do not.`,
      );
      terminal.say(`To undo it: ${settings.commandName} incidents unmark ${id} --reason TEXT`);
    }
    if (answer.corrections.at(-1)?.signed === false)
      terminal.say(
        'The incident has no signed recovery, so `verify` does not show this correction.',
      );
  }).requiredOption('--reason <text>', 'why; public and permanent');
}
