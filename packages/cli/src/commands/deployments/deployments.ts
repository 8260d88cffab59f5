/** `trustmonitor deployments [list|add]` */
import { DeploymentResource } from '@trustmonitor/protocol';
import { Command, Option } from 'commander';
import { connectApi } from '../../platform/api/client.ts';
import type { Context } from '../../platform/context.ts';
import { positiveInteger, withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import { periodQuery } from '../../platform/input/times.ts';
import type { Column } from '../../platform/output/table.ts';
import { instant, lasted } from '../../platform/output/words.ts';

const OUTCOMES = ['succeeded', 'failed', 'rolled_back'] as const;

export function command(context: Context): Command {
  return new Command('deployments')
    .addCommand(listCommand(context), { isDefault: true })
    .addCommand(addCommand(context));
}

interface AddOptions extends ApiDataOptions {
  readonly service: string;
  readonly release: string;
  readonly committed?: string;
  readonly deployed?: string;
  readonly outcome: (typeof OUTCOMES)[number];
}

function addCommand(context: Context): Command {
  return withApiData(new Command('add'))
    .description('record a deployment')
    .requiredOption('-s, --service <name>', 'the deployed service')
    .requiredOption('-r, --release <version>', 'the version')
    .option('--committed <time>', 'when the change was committed: $(git show -s --format=%cI)')
    .option('--deployed <time>', 'when it went live (now)')
    .addOption(
      new Option('--outcome <outcome>', 'the result').choices(OUTCOMES).default('succeeded'),
    )
    .action(async (options: AddOptions) => {
      const { service, release, committed, deployed, outcome } = options;
      const api = await connectApi(options, context.settings);
      const added = await api.post('/v1/deployments', DeploymentResource, {
        service,
        version: release,
        outcome,
        committedAt: committed,
        deployedAt: deployed,
      });
      if (options.json === true) context.terminal.json(added);
      else context.terminal.print(`${added.service} ${added.version} ${words(added.outcome)}.`);
    });
}

interface ListOptions extends ApiDataOptions {
  readonly service?: string;
  readonly from?: string;
  readonly to?: string;
  readonly limit: number;
}

function listCommand(context: Context): Command {
  return withApiData(new Command('list'))
    .description('list deployments, newest first')
    .option('-s, --service <name>', 'filter by service')
    .option('--from <time>', 'deployed at this time or later: a day, or a time in UTC')
    .option('--to <time>', 'deployed before it')
    .option('-n, --limit <count>', 'maximum number', positiveInteger, 20)
    .action(async (options: ListOptions) => {
      const { service, limit } = options;
      const query = { service, ...periodQuery(options), limit };
      const api = await connectApi(options, context.settings);
      const deployments = await api.list('/v1/deployments', DeploymentResource, query);
      if (options.json === true) context.terminal.json(deployments);
      else context.terminal.table(deployments, COLUMNS);
    });
}

const COLOURS = { succeeded: 'green', failed: 'red', rolled_back: 'yellow' } as const;
const words = (outcome: DeploymentResource['outcome']): string => outcome.replace('_', ' ');

const COLUMNS: Column<DeploymentResource>[] = [
  { title: 'DEPLOYED', cell: ({ deployedAt }) => instant(deployedAt) },
  { title: 'SERVICE', cell: ({ service }) => service },
  { title: 'VERSION', cell: ({ version }) => version },
  {
    title: 'OUTCOME',
    cell: ({ outcome }) => ({ text: words(outcome), colour: COLOURS[outcome] }),
  },
  {
    title: 'LEAD TIME',
    align: 'right',
    cell: ({ committedAt, deployedAt }) =>
      committedAt === null ? '-' : lasted(committedAt, deployedAt, 0),
  },
];
