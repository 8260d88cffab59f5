/** `trustmonitor check` */
import { CHECK_KINDS, MONITOR_FIELDS } from '@trustmonitor/protocol';
import { Command, Option } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';
import { collect, withApiData, withEnvFile } from '../../../platform/input/options.ts';
import { withMatcher } from '../../../platform/input/selector.ts';
import { runCheckCommand, type CheckOptions } from './action.ts';

const HELP = `
Examples:
  trustmonitor check https://shop.example/ --local            from this machine, without a server
  trustmonitor check https://shop.example/                    from every region
  trustmonitor check https://shop.example/ --from eu,us --timing
  trustmonitor check https://shop.example/health --timeout 5s \\
      --assert 'status == 200' --assert 'json($.ok) == true' && ./deploy.sh
  trustmonitor check tcp://db.example:5432 --quorum all
  trustmonitor check --file monitors.yaml checkout            one monitor of a file
  trustmonitor check --file monitors/ --label tier=web \\
      --base-url https://pr-42.example.com --wait 2m --report junit=checks.xml

Targets: ${CHECK_KINDS.flatMap(({ schemes }) => schemes).join(', ')}; a bare name is https.
--from takes regions, patterns ('eu-*'), or the beginning of a name (eu means eu-*).
With --json each step is one line of JSON. With --file, each line names its monitor.

Exit codes: 0 all passed   1 a check failed   6 the regions differ, or too few answered
            2 to 5 the run could not be made (see \`help\`)
`;

export function command(context: Context): Command {
  const check = withApiData(new Command('check'))
    .argument('[url...]', 'what to check; with --file, the ids or names of monitors')
    .option('-f, --file <path>', 'check the monitors of a file or folder; repeatable', collect, []);
  return withMatcher(withEnvFile(check))
    .option('--from <regions>', 'regions to check from, separated by commas', collect, [])
    .addOption(
      new Option('--local', 'check from this machine, without a server').conflicts([
        'from',
        'quorum',
        'url',
      ]),
    )
    .option(
      '--base-url <url>',
      'send web checks to this preview; as ORIGIN=URL, only those of one origin; repeatable',
      collect,
      [],
    )
    .option('--send-secrets', "let the monitors' secrets go to the base URL")
    .option('--wait <duration>', 'first wait this long, at most, for the site to come up')
    .option(
      '--report <format[=file]>',
      'write a report: junit, markdown or github; repeatable',
      collect,
      [],
    )
    .option('--screenshots <folder>', 'where failed browser checks leave theirs', 'screenshots')
    .option('--timing', 'show how long each phase took')
    .option(
      '--timeout <duration>',
      `how long each region may take (${MONITOR_FIELDS.timeout.default})`,
    )
    .option(
      '--assert <assertion>',
      'assertion to evaluate (docs/assertions.md); repeatable',
      collect,
      [],
    )
    .option('--quorum <rule>', 'how many must agree: majority, all, any, 2, 2/3, 60%')
    .addHelpText('after', HELP)
    .action((words: string[], options: CheckOptions) => runCheckCommand(words, options, context));
}
