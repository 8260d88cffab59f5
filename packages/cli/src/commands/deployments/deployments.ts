/** `trustmonitor deployments`, with `run` and `finish` */
import { route } from '@trustmonitor/client';
import { DeploymentFinish, DeploymentOutcome, DeploymentResource } from '@trustmonitor/protocol';
import { Command, Option } from 'commander';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { positiveInteger, withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import { periodQuery } from '../../platform/input/times.ts';
import type { Column } from '@trustmonitor/cli-base/output/table';
import { instant, lasted } from '@trustmonitor/cli-base/output/words';
import { runCommand, withRelease, type ReleaseOptions } from './run.ts';
import { showRowCommand, withVerbs } from '../../platform/verbs/noun.ts';

const STAYS =
  'a deployment stays on record; end a running one with `trustmonitor deployments finish ID`';

export function command(context: Context): Command {
  return withVerbs(new Command('deployments'), {
    list: listCommand(context),
    show: showRowCommand(context, {
      what: 'a deployment',
      argument: ['<id>', 'as printed by `list --json`'],
      read: (api, id) => api.get(route('/v1/deployments/{id}', { id }), DeploymentResource),
      columns: COLUMNS,
    }),
    add: addCommand(context),
    edit: STAYS,
    delete: STAYS,
  })
    .addCommand(runCommand(context))
    .addCommand(finishCommand(context));
}

interface AddOptions extends ApiDataOptions, ReleaseOptions {
  readonly deployed?: string;
  readonly outcome: DeploymentOutcome;
}

const outcomeOption = (choices: readonly string[]): Option =>
  new Option('--outcome <outcome>', 'the result').choices(choices).default('succeeded');

function addCommand(context: Context): Command {
  return withRelease(withApiData(new Command('add')))
    .description('record a deployment')
    .option('--deployed <time>', 'when its rollout started (now)')
    .addOption(outcomeOption(DeploymentOutcome.enum))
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
      printRecorded(added, options, context);
    });
}

function finishCommand(context: Context): Command {
  return withApiData(new Command('finish'))
    .description('record the end of a deployment that is running')
    .argument('<id>', 'as printed by `add --outcome running`')
    .addOption(outcomeOption(DeploymentFinish.properties.outcome.enum))
    .action(async (id: string, options: ApiDataOptions & DeploymentFinish) => {
      const api = await connectApi(options, context.settings);
      const path = route('/v1/deployments/{id}/finish', { id });
      const finished = await api.post(path, DeploymentResource, { outcome: options.outcome });
      printRecorded(finished, options, context);
    });
}

function printRecorded(one: DeploymentResource, options: ApiDataOptions, context: Context): void {
  const { id, service, version, outcome } = one;
  if (options.json === true) context.terminal.json(one);
  else if (outcome === 'running') context.terminal.print(id);
  else context.terminal.print(`${service} ${version} ${words(outcome)}.`);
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
    .option('--to <time>', 'deployed before this time, or on this day at the latest')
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

const COLOURS = {
  succeeded: 'green',
  failed: 'red',
  rolled_back: 'yellow',
  running: 'dim',
} as const;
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
    cell: ({ committedAt, deployedAt, finishedAt = deployedAt }) =>
      committedAt === null ? '-' : lasted(committedAt, finishedAt, 0),
  },
];
