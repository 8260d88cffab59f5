/** `trustmonitor keys`: the key ring and the root that vouches for it. */
import { Command } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';
import { changeNewestRing } from './change.ts';
import { publishCommand, signCommand } from './draft.ts';
import { initCommand } from './init.ts';
import { leafCommand } from './leaf.ts';
import { listCommand } from './list.ts';
import { withRoot, type ChangeOptions } from './options.ts';
import { regionCommand } from './region.ts';
import { revokeCommand } from './revoke.ts';
import { rootCommand } from './root.ts';
import { rotateCommand } from './rotate.ts';
import { strictCommand } from './strict.ts';
import { vouchCommand } from './vouch.ts';
import { witnessCommand } from './witness.ts';

export function command(context: Context): Command {
  return new Command('keys')
    .addCommand(rootCommand(context))
    .addCommand(listCommand(context))
    .addCommand(initCommand(context))
    .addCommand(renewCommand(context))
    .addCommand(rotateCommand(context))
    .addCommand(revokeCommand(context))
    .addCommand(regionCommand(context))
    .addCommand(vouchCommand(context))
    .addCommand(strictCommand(context))
    .addCommand(witnessCommand(context))
    .addCommand(leafCommand(context))
    .addCommand(signCommand(context))
    .addCommand(publishCommand(context));
}

function renewCommand(context: Context): Command {
  return withRoot(new Command('renew'))
    .description('renew the key ring (every other change does so too)')
    .action(async (options: ChangeOptions) => {
      const next = await changeNewestRing(options, context, ({ ring: { ring } }) => ({ ring }));
      if (options.request === undefined) context.terminal.say(`It is valid until ${next.expires}.`);
    });
}
