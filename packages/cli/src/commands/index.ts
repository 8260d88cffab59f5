/** All commands, in the order of `help all`. */
import { Command } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';
import { chooseServer } from '../platform/api/choose-server.ts';
import { listReferences } from '../platform/names/references.ts';
import { formatFirstHelp, helpCommand } from './help.ts';

/** Modules load lazily: only the one for the command being run. */
type Registered = readonly [name: string, description: string, load: () => Promise<CommandModule>];

interface CommandModule {
  readonly command: (context: Context, name: string) => Command;
}

/**
 * To add a command, create its file in the folder of its subject and list it here.
 *
 * @public Read by `scripts/build/client-bundle.ts`.
 */
export const COMMANDS: Readonly<Record<string, readonly Registered[]>> = {
  'Run:': [
    ['up', 'run everything on this machine', () => import('./server/up.ts')],
    ['console', 'print a sign-in link for the console', () => import('./server/console.ts')],
    ['status', 'show what is up and what is down', () => import('./server/status.ts')],
    [
      'doctor',
      'find problems in every part of the installation',
      () => import('./server/doctor/doctor.ts'),
    ],
    [
      'recovery',
      'prepare for the loss of the server',
      () => import('./server/recovery/recovery.ts'),
    ],
    ['demo', 'break and restore the demo target', () => import('./server/demo.ts')],
    ['server', 'install, back up and restore a server', () => import('./server/server.ts')],
    [
      'upgrade',
      'upgrade the installed server to this version',
      () => import('./server/upgrade.ts'),
    ],
    ['uninstall', 'remove the installed server', () => import('./server/uninstall.ts')],
    [
      'coordinator',
      'run a coordinator, set up by TM_* variables',
      () => import('./server/coordinator.ts'),
    ],
    ['agent', 'run an agent, or join it to an installation', () => import('./agents/agent.ts')],
  ],
  'Connect:': [
    ['login', 'sign in to a server, and save it', () => import('./connect/login.ts')],
    ['logout', 'sign out of a server, and forget it', () => import('./connect/logout.ts')],
    ['whoami', 'show the server, and who you are there', () => import('./connect/whoami.ts')],
    ['context', 'list the saved servers, or choose one', () => import('./connect/context.ts')],
    ['api', 'make any request to the API', () => import('./connect/api.ts')],
  ],
  'Monitor:': [
    [
      'monitors',
      'manage what is checked: sites, servers and cron jobs',
      () => import('./monitors/monitors.ts'),
    ],
    [
      'check',
      'check an address once, or run monitors as a test suite',
      () => import('./monitors/check/check.ts'),
    ],
    ['watch', 'follow checks and incidents live', () => import('./monitors/watch/watch.ts')],
    [
      'rounds',
      'show how the regions voted, or past checks with their phases',
      () => import('./monitors/rounds.ts'),
    ],
    [
      'uptime',
      'show the uptime of each monitor in a period',
      () => import('./monitors/uptime-table.ts'),
    ],
    ['slos', 'manage SLOs, and show their error budgets', () => import('./alerts/slos.ts')],
    [
      'maintenance',
      'schedule planned work, which holds alerts',
      () => import('./alerts/maintenance.ts'),
    ],
    ['status-pages', 'manage public status pages', () => import('./status-pages/status-pages.ts')],
    [
      'clients',
      'manage clients, or remove one with all that it has',
      () => import('./monitors/clients.ts'),
    ],
    ['mcp', 'serve the Model Context Protocol to an assistant', () => import('./mcp/mcp.ts')],
  ],
  'Alert:': [
    ['alerts', 'list, acknowledge and review alerts', () => import('./alerts/alerts.ts')],
    [
      'incidents',
      'list outages, and tell customers about them',
      () => import('./alerts/incidents.ts'),
    ],
    ['warnings', 'list and acknowledge warnings', () => import('./alerts/warnings.ts')],
    [
      'silences',
      'mute the alerts of some monitors for a time',
      () => import('./alerts/silences.ts'),
    ],
    [
      'channels',
      'manage where alerts go: Slack, email, PagerDuty and more',
      () => import('./alerts/channels.ts'),
    ],
    [
      'routing',
      'choose who gets which alerts, and how they escalate',
      () => import('./alerts/routing.ts'),
    ],
    ['on-call', 'show who is on call, and override it', () => import('./alerts/on-call.ts')],
    ['rotations', 'manage on-call rotations', () => import('./alerts/rotations.ts')],
    [
      'personal-channels',
      'manage how each person is reached',
      () => import('./alerts/personal-channels.ts'),
    ],
    ['sources', 'receive alerts from other tools', () => import('./alerts/sources.ts')],
  ],
  'Monitors as code:': [
    ['validate', 'check a monitors file without a server', () => import('./monitors/validate.ts')],
    ['schema', 'print the JSON Schema of a monitors file', () => import('./monitors/schema.ts')],
    ['plan', 'show what `apply` would change', () => import('./monitors/apply.ts')],
    ['apply', 'apply a monitors file: all or nothing', () => import('./monitors/apply.ts')],
    ['export', 'print all monitors as a monitors file', () => import('./monitors/export.ts')],
    [
      'import',
      'convert the configuration of another tool',
      () => import('./monitors/import/import.ts'),
    ],
    [
      'discover',
      'keep monitors in step with Docker or Kubernetes',
      () => import('./monitors/discover.ts'),
    ],
    [
      'terraform',
      'install the provider for Terraform and OpenTofu',
      () => import('./monitors/terraform.ts'),
    ],
  ],
  'Regions:': [
    ['regions', 'manage the regions that checks run from', () => import('./agents/regions.ts')],
    ['agents', 'manage agents, which run the checks', () => import('./agents/agents.ts')],
    ['globalping', 'get a second opinion from Globalping', () => import('./agents/globalping.ts')],
    ['traffic', 'test how an agent reads access logs', () => import('./agents/traffic.ts')],
    ['bans', 'manage bans of flooding clients', () => import('./agents/bans/bans.ts')],
  ],
  'People:': [
    [
      'users',
      'invite people, and manage their roles and sessions',
      () => import('./people/users.ts'),
    ],
    [
      'teams',
      'manage teams, which limit roles to some monitors',
      () => import('./people/teams.ts'),
    ],
    ['tokens', 'manage API tokens', () => import('./people/tokens.ts')],
    [
      'history',
      'show who changed what, and restore a version',
      () => import('./people/history.ts'),
    ],
  ],
  'Deploy:': [
    [
      'deployments',
      'run, record and list deployments',
      () => import('./deployments/deployments.ts'),
    ],
    ['gate', 'check whether a deployment may proceed', () => import('./deployments/gate/gate.ts')],
    ['dora', 'show the DORA metrics of a service', () => import('./deployments/dora.ts')],
  ],
  'Prove:': [
    ['evidence', 'download the evidence of an incident', () => import('./evidence/evidence.ts')],
    ['report', 'download a signed uptime report', () => import('./evidence/report.ts')],
    ['sla', 'manage a monitor’s own SLA, for agreed revisions', () => import('./evidence/sla.ts')],
    ['slas', 'manage SLAs and their monthly reports', () => import('./evidence/slas.ts')],
    ['verify', 'verify evidence offline', () => import('./evidence/verify/verify.ts')],
    ['log', 'audit and compare the transparency log', () => import('./evidence/log/log.ts')],
    ['witness', 'watch the logs of other installations', () => import('./evidence/witness.ts')],
    ['release', 'sign and verify downloads', () => import('./server/release.ts')],
    ['keys', 'manage the key ring', () => import('./evidence/keys/keys.ts')],
  ],
  'Help:': [['completion', 'print a shell completion script', () => import('./completion.ts')]],
};

/**
 * Subcommands that load without their siblings, by their two words.
 *
 * @public Read by `scripts/build/client-bundle.ts`.
 */
export const LOADED_ALONE = new Map<string, Registered[2]>([
  ['server run', () => import('./server/run.ts')],
]);

/** Loads only the command that `args` select, or all commands without `args`. */
export async function programOf(context: Context, args?: readonly string[]): Promise<Command> {
  const program = new Command('trustmonitor')
    .description('Declares an outage only when independent regions agree, and proves it.')
    .version(context.settings.version, '-V, --version', 'print the version')
    // Otherwise `deployments add --version 1` would print our version, and succeed.
    .enablePositionalOptions()
    .helpOption('-h, --help', 'print help')
    .configureHelp({ formatHelp: formatFirstHelp })
    .hook('preAction', async (_program, command) => {
      await chooseServer(command, context);
      const references = listReferences(command);
      if (references.length === 0) return;
      const { resolveReferences } = await import('../platform/names/resolve.ts');
      await resolveReferences(references, command.optsWithGlobals(), context);
    });

  const wanted = args === undefined ? null : namedIn(args);
  const alone = LOADED_ALONE.get(args?.slice(0, 2).join(' ') ?? '');
  for (const [group, registered] of Object.entries(COMMANDS)) {
    program.commandsGroup(group);
    for (const [name, description, load] of registered) {
      const isWanted = wanted === null || wanted === name;
      const command = isWanted
        ? (await (alone ?? load)()).command(context, name)
        : new Command(name);
      program.addCommand(command.description(description));
    }
  }
  return program.addCommand(helpCommand(context, program));
}

/** The selected command; null if all of them are needed. */
function namedIn(args: readonly string[]): string | null {
  const [name = '', topic = ''] = args.filter((arg) => !arg.startsWith('-'));
  if (name === 'completion') return null;
  return name === 'help' ? topic : name;
}
