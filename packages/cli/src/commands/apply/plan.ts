/** `trustmonitor plan PATH` */
import type { Command } from 'commander';
import type { Context } from '../../context.ts';
import { sendCommand } from './send.ts';

const HELP = `
Examples:
  trustmonitor plan monitors.yaml
  trustmonitor plan monitors/ --prune              # also what pruning would delete
  trustmonitor plan monitors.yaml --json | jq '.changes[] | select(.action != "unchanged")'

Nothing is written. What \`apply\` would refuse is refused here too.
`;

export function command(context: Context): Command {
  return sendCommand('plan', context).addHelpText('after', HELP);
}
