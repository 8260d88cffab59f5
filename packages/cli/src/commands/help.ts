/** The first help, which fits a screen of 80 by 24, and `trustmonitor help [all|COMMAND]`. */
import { Command } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';
import { COMMAND_SETTINGS } from '@trustmonitor/cli-base/setting-list';

const EVERYDAY = [
  'up',
  'console',
  'status',
  'check',
  'monitors',
  'channels',
  'alerts',
  'incidents',
  'maintenance',
  'status-pages',
  'apply',
  'doctor',
];

const describe = (command: Command, width: number): string =>
  `  ${command.name().padEnd(width)}${command.description()}`;

export function formatFirstHelp({ commands }: Command): string {
  const everyday = EVERYDAY.flatMap((name) => commands.filter((one) => one.name() === name));
  return `Usage: trustmonitor COMMAND [list|show|add|edit|delete] [--help]

${everyday.map((one) => describe(one, 14)).join('\n')}

Examples:
  trustmonitor monitors add https://shop.example
  trustmonitor monitors edit shop-example interval=1m
  trustmonitor channels add ops type=slack url=https://hooks.slack.com/...

Login, users, on call, silences, SLOs, evidence and more: trustmonitor help all
`;
}

export function helpCommand({ terminal }: Context, program: Command): Command {
  return new Command('help')
    .description('print the help of a command, or list all commands')
    .argument('[command...]', 'a command, or "all"')
    .action(async (words: string[]) => {
      if (words[0] === 'all') terminal.print(formatAll(program));
      else await program.parseAsync([...words, '--help'], { from: 'user' });
    });
}

function formatAll(program: Command): string {
  const commands = program.createHelp().visibleCommands(program);
  const groups = [...new Set(commands.map((one) => one.helpGroup()))].map((group) =>
    [
      group,
      ...commands.flatMap((one) => (one.helpGroup() === group ? describe(one, 19) : [])),
    ].join('\n'),
  );
  return `${program.description()}

${groups.join('\n\n')}
  --version          print the version

Settings (flags of the same name win):
${listed(COMMAND_SETTINGS.command)}
Settings of \`up\`:
${listed(COMMAND_SETTINGS.up)}
Exit codes:
  0 ok   1 a check or verification failed   2 usage or malformed input
  3 not found   4 not allowed   5 unreachable   6 indeterminate
  7 not enough data   8 a rollback failed`;
}

/** The descriptions are written for the docs, in Markdown. */
const withoutLinks = (text: string): string => text.replaceAll(/\[([^\]]*)\]\([^)]*\)/g, '$1');

const listed = (settings: Readonly<Record<string, { readonly what: string }>>): string =>
  Object.entries(settings)
    .map(([name, { what }]) => `  ${name.padEnd(19)}${withoutLinks(what)}\n`)
    .join('');
