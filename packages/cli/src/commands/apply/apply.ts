/** `trustmonitor apply PATH` */
import type { Command } from 'commander';
import type { Context } from '../../context.ts';
import { sendCommand } from './send.ts';

const HELP = `
Examples:
  trustmonitor apply monitors.yaml
  trustmonitor apply monitors/ --prune             # delete monitors that were removed
  trustmonitor apply monitors.yaml --owner acme/shop
  trustmonitor apply monitors.yaml --take-over     # take them over from another owner

Every monitor bears the name of the owner who applied it: "owner: NAME" in the file, or --owner.
Pruning deletes only monitors of this owner. Monitors that were made over the API, or applied by
others, are left alone.
`;

export function command(context: Context): Command {
  return sendCommand('apply', context).addHelpText('after', HELP);
}
