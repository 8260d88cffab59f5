/** `trustmonitor discover SOURCE` */
import { parseDuration } from '@trustmonitor/protocol';
import { Command, InvalidArgumentError } from 'commander';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import type { ApiOptions } from '@trustmonitor/cli-base/api/locate';
import type { Context } from '@trustmonitor/cli-base/context';
import type { ClusterOptions } from '../../discovery/kubernetes/index.ts';
import type { Source, Watcher } from '../../discovery/source.ts';
import { ownerName, withAddress } from '../../platform/input/options.ts';
import { printable } from '@trustmonitor/cli-base/output/printable';
import { listenForStop } from '@trustmonitor/supervisor/stack/stop-request';

const DOCKER_HELP = `
Examples:
  trustmonitor discover docker                     # containers with a trustmonitor.* label
  trustmonitor discover docker --all --print       # every public route of Traefik and Caddy

DOCKER_HOST names the daemon. See docs/discovery.md for the labels.
`;

const KUBERNETES_HELP = `
Examples:
  trustmonitor discover kubernetes                 # Monitors, and what has a trustmonitor/* annotation
  trustmonitor discover kubernetes --all --print   # every public Ingress, HTTPRoute and load balancer

KUBECONFIG names the cluster; in a pod, its service account is used. See docs/discovery.md.
`;

interface DiscoverOptions extends ApiOptions {
  readonly all?: boolean;
  readonly print?: boolean;
  readonly owner?: string;
  readonly grace: string;
  readonly interval: string;
  readonly heartbeat: boolean;
}

export function command(context: Context): Command {
  const { environment } = context.settings;
  const docker = sourceCommand('docker')
    .description('follow the containers of a Docker host')
    .addHelpText('after', DOCKER_HELP)
    .action(async (options: DiscoverOptions) => {
      const { openDocker } = await import('../../discovery/docker/index.ts');
      await discover((watcher) => openDocker(environment, watcher), options, context);
    });
  const kubernetes = sourceCommand('kubernetes')
    .description('follow the Ingresses, routes, Services and Monitors of a cluster')
    .option('--namespace <name>', 'only this namespace; may be repeated', namespaces)
    .option('--secret <name...>', 'Secrets that Monitors may refer to (trustmonitor-credentials)')
    .option('--context <name>', 'context of the kubeconfig (the current one)')
    .addHelpText('after', KUBERNETES_HELP)
    .action(async (options: DiscoverOptions & ClusterOptions) => {
      const { openKubernetes } = await import('../../discovery/kubernetes/index.ts');
      await discover((watcher) => openKubernetes(environment, options, watcher), options, context);
    });
  return new Command('discover').addCommand(docker).addCommand(kubernetes);
}

function sourceCommand(name: string): Command {
  return withAddress(new Command(name))
    .option('--all', 'also take public routes that are not labelled')
    .option('--print', 'print a monitors file once, without a server')
    .option(
      '--owner <name>',
      'owner of the monitors (named after where they were found)',
      ownerName,
    )
    .option('--grace <duration>', 'how long the monitor of a missing object stays', duration, '15m')
    .option('--interval <duration>', 'time between passes while nothing changes', duration, '30s')
    .option('--no-heartbeat', 'create no monitor that alerts when discovery stops');
}

function namespaces(text: string, before: readonly string[] = []): string[] {
  if (/^[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?$/.test(text)) return [...before, text];
  throw new InvalidArgumentError('It must be the name of a namespace, such as shop.');
}

function duration(text: string): string {
  try {
    const ms = parseDuration(text);
    if (ms >= 1_000 && ms <= 7 * 86_400_000) return text;
  } catch {
    // Refused below.
  }
  throw new InvalidArgumentError('It must be a duration from 1s to 7d, such as 15m.');
}

async function discover(
  open: (watcher?: Watcher) => Promise<Source>,
  options: DiscoverOptions,
  context: Context,
): Promise<void> {
  const choice = { all: options.all === true, owner: options.owner };
  if (options.print === true) {
    const { printMonitors } = await import('../../discovery/print.ts');
    return printMonitors(await open(), choice, context);
  }
  const { followSource } = await import('../../discovery/follow.ts');
  const stop = listenForStop(() => process.exit(1));
  return followSource({
    ...choice,
    graceMs: parseDuration(options.grace),
    intervalMs: parseDuration(options.interval),
    hasHeartbeat: options.heartbeat,
    signal: stop.signal,
    open,
    connect: () => connectApi(options, context.settings),
    say: (text) => context.terminal.say(`${new Date().toISOString()} ${printable(text)}`),
  }).finally(() => stop.dispose());
}
