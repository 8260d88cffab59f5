/** All commands, in the order of `--help`. */
import { Command } from 'commander';
import type { Context } from '../context.ts';
import { COMMAND_SETTINGS } from '../setting-list.ts';

/** Modules load lazily: only the one for the command being run. */
type Registered = readonly [usage: string, description: string, load: () => Promise<CommandModule>];

interface CommandModule {
  readonly command: (context: Context, name: string) => Command;
}

/**
 * To add a command, create its file in this folder and list it here.
 *
 * @public Read by `scripts/build-client-bundle.mjs`.
 */
export const COMMANDS: Readonly<Record<string, readonly Registered[]>> = {
  'Run:': [
    ['up [options]', 'run everything on this machine', () => import('./up.ts')],
    [
      'coordinator',
      'run a coordinator; its settings are TM_* variables (docs/configuration.md)',
      () => import('./coordinator.ts'),
    ],
    [
      'agent [options]',
      'run an agent that has joined, or one set up by TM_* variables',
      () => import('./agent.ts'),
    ],
    ['server', 'install and run a server', () => import('./server.ts')],
    [
      'upgrade [options]',
      'upgrade the installed server to this version',
      () => import('./upgrade.ts'),
    ],
    ['uninstall [options]', 'remove the installed server', () => import('./uninstall.ts')],
    ['console [options]', 'print a sign-in link for the console', () => import('./console.ts')],
    ['status [options]', 'show status', () => import('./status.ts')],
    [
      'doctor [options]',
      'find problems in every part of the network',
      () => import('./doctor/doctor.ts'),
    ],
    ['demo', 'break and restore the demo target', () => import('./demo.ts')],
  ],
  'Monitors as code:': [
    [
      'validate [options] <path>',
      'check a monitors file without a server',
      () => import('./validate.ts'),
    ],
    ['schema', 'print the JSON Schema of a monitors file', () => import('./schema.ts')],
    ['plan [options] <path>', 'show what `apply` would change', () => import('./apply/apply.ts')],
    ['apply [options] <path>', 'apply monitors: all or nothing', () => import('./apply/apply.ts')],
    [
      'export [options] [id...]',
      'print all monitors as a monitors file',
      () => import('./export.ts'),
    ],
    ['import', 'convert the configuration of another tool', () => import('./import.ts')],
    ['discover', 'keep monitors in step with Docker or Kubernetes', () => import('./discover.ts')],
  ],
  'Look:': [
    [
      'check [options] [url]',
      'run a check once from several regions',
      () => import('./check/check.ts'),
    ],
    [
      'watch [options] [monitors...]',
      'follow checks and incidents live',
      () => import('./watch/watch.ts'),
    ],
    ['monitors [options]', 'list the monitors', () => import('./monitors.ts')],
    ['rounds [options] <monitor>', 'show how the regions voted', () => import('./rounds.ts')],
    ['incidents [options]', 'list incidents, newest first', () => import('./incidents.ts')],
    ['warnings', 'list and acknowledge warnings', () => import('./warnings.ts')],
    ['slos', 'list SLOs and error budgets', () => import('./slos.ts')],
    ['agents [options]', 'manage agents: list, invite, drain, revoke', () => import('./agents.ts')],
    ['regions [options]', 'list regions; drain them for maintenance', () => import('./regions.ts')],
    [
      'globalping [options]',
      'get a second opinion from Globalping',
      () => import('./globalping.ts'),
    ],
    ['channels', 'manage notification channels', () => import('./channels.ts')],
    ['status-pages', 'manage public status pages', () => import('./status-pages/status-pages.ts')],
    ['mcp [options]', 'serve the Model Context Protocol to an assistant', () => import('./mcp.ts')],
    ['silences', 'manage silences', () => import('./silences.ts')],
    ['bans', 'list and lift bans of flooding clients', () => import('./bans/bans.ts')],
    ['maintenance', 'manage maintenance windows', () => import('./maintenance.ts')],
  ],
  'People:': [
    ['users', 'invite people, and manage their roles and sessions', () => import('./users.ts')],
    ['teams', 'manage teams, which limit roles to some monitors', () => import('./teams.ts')],
    ['on-call', 'show who is on call, and override it', () => import('./on-call.ts')],
    ['history', 'show who changed what, and restore a version', () => import('./history.ts')],
  ],
  'Deploy:': [
    ['deployments', 'record and list deployments', () => import('./deployments.ts')],
    ['gate [options]', 'check whether a deployment may proceed', () => import('./gate/gate.ts')],
    ['dora [options]', 'show the DORA metrics of a service', () => import('./dora.ts')],
  ],
  'Prove:': [
    ['evidence [options] <id>', 'download the proof of an incident', () => import('./evidence.ts')],
    ['report [options]', 'download a signed uptime report', () => import('./report.ts')],
    ['sla', 'manage monthly reports and SLA credits', () => import('./sla.ts')],
    ['verify [options] [file]', 'verify a proof offline', () => import('./verify.ts')],
    ['log', 'audit and compare the transparency log', () => import('./log/log.ts')],
    ['audit [options]', 'export gate decisions as Markdown', () => import('./audit/audit.ts')],
    ['witness', 'watch the logs of other networks', () => import('./witness.ts')],
    ['release', 'sign and verify downloads', () => import('./release.ts')],
    ['keys', 'manage the key ring', () => import('./keys/keys.ts')],
  ],
  'Help:': [
    ['completion <shell>', 'print a shell completion script', () => import('./completion.ts')],
  ],
};

/** Loads only the command that `args` select, or all commands without `args`. */
export async function programOf(context: Context, args?: readonly string[]): Promise<Command> {
  const program = new Command('trustmonitor')
    .description('Declares an outage only when independent regions agree, and proves it.')
    .version(context.settings.version, '-V, --version', 'print the version')
    .helpOption('-h, --help', 'print help')
    .showSuggestionAfterError()
    .addHelpText('after', EPILOGUE);

  const wanted = args === undefined ? null : namedIn(args);
  const usages = new Map<string, string>();
  for (const [group, registered] of Object.entries(COMMANDS)) {
    program.commandsGroup(group);
    for (const [usage, description, load] of registered) {
      const [name = ''] = usage.split(' ', 1);
      const isWanted = wanted === null || wanted === name;
      const command = isWanted ? (await load()).command(context, name) : new Command(name);
      program.addCommand(command.description(description));
      usages.set(name, usage);
    }
  }
  program.helpCommand('help [command]', 'print help for a command');
  return program.configureHelp({
    subcommandTerm: (command) => usages.get(command.name()) ?? 'help [command]',
  });
}

/** The selected command; null if all of them are needed. */
function namedIn(args: readonly string[]): string | null {
  const [name = '', topic = ''] = args.filter((arg) => !arg.startsWith('-'));
  if (name === 'completion') return null;
  return name === 'help' ? topic : name;
}

/** The descriptions are written for the docs, in Markdown. */
const withoutLinks = (text: string): string => text.replaceAll(/\[([^\]]*)\]\([^)]*\)/g, '$1');

const listed = (settings: Readonly<Record<string, { readonly what: string }>>): string =>
  Object.entries(settings)
    .map(([name, { what }]) => `  ${name.padEnd(19)}${withoutLinks(what)}\n`)
    .join('');

const EPILOGUE = `
Settings (flags of the same name win):
${listed(COMMAND_SETTINGS.command)}
Settings of \`up\`:
${listed(COMMAND_SETTINGS.up)}
Exit codes:
  0 ok   1 a check or verification failed   2 usage or malformed input   3 not found
  4 not allowed   5 unreachable   6 indeterminate   7 not enough data
`;
