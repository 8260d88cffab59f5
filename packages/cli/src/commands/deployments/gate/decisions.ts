/** `trustmonitor gate decisions` */
import { Command } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';
import { withApi, knownRootOption } from '../../../platform/input/options.ts';
import type { Options } from './decisions-export.ts';

export function command(context: Context): Command {
  return withApi(new Command('decisions'))
    .description('export gate decisions as Markdown')
    .option('-s, --service <name>', 'filter by service')
    .option('--from <time>', 'a day, or a time in UTC (30 days before the end)')
    .option('--to <time>', 'the end; a date includes that day (now)')
    .option('--verify', 'verify every signature against the pinned root')
    .option(...knownRootOption)
    .option('-o, --out <file>', 'write to a file')
    .addHelpText(
      'after',
      '\nDecisions are read from the signed statements. Requesters come from the change history, which needs a\n' +
        'token with `audit:read`, and rollouts need `deployments:read`.\nUse `log audit` to check that no decision is missing.\n' +
        'Exit codes: 0 ok, 1 a signature does not verify, 2 usage.\n',
    )
    .action(async (_own: unknown, called: Command) => {
      const { exportDecisions } = await import('./decisions-export.ts');
      await exportDecisions(called.optsWithGlobals<Options>(), context);
    });
}
