/** `trustmonitor keys renew` */
import { Command } from 'commander';
import type { Context } from '../../context.ts';
import { changeRing } from './change.ts';
import { withRoot, type ChangeOptions } from './options.ts';

export function renewCommand(context: Context): Command {
  return withRoot(new Command('renew'))
    .description('renew the key ring for another year (every other change does so too)')
    .action(async (options: ChangeOptions) => {
      const next = await changeRing(options, context, ({ ring: { ring } }) => ({ ring }));
      context.terminal.say(`It is valid until ${next.expires}.`);
    });
}
