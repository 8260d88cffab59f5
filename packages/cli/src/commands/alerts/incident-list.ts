/** `trustmonitor incidents list` */
import {
  CORRECTION_NAMES,
  INCIDENTS_CSV,
  findMark,
  formatSpan,
  outageLength,
  type IncidentResource,
} from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import {
  collect,
  positiveInteger,
  withApiData,
  type ApiDataOptions,
} from '../../platform/input/options.ts';
import { chooseLimit, withPeriod, type PeriodOptions } from '../../platform/input/period.ts';
import { periodQuery } from '../../platform/input/times.ts';
import { printCsv } from '../../platform/output/csv.ts';
import { mentionSharedMachines } from '../../platform/output/shared-machines.ts';
import { instant } from '@trustmonitor/cli-base/output/words';
import { mentionDeclared } from '../status-pages/incident-commands.ts';

interface ListOptions extends ApiDataOptions, PeriodOptions {
  readonly open?: boolean;
  readonly monitor?: string;
  readonly group?: string;
  readonly label?: string[];
  readonly limit?: number;
}

export const withFilters = (base: Command): Command =>
  withPeriod(withApiData(base))
    .option('--open', 'show only open incidents')
    .option('--monitor <monitor>', 'only those of this monitor')
    .option('--group <group>', 'only those of this group of monitors')
    .option(
      '--label <name=value>',
      'only those of monitors with this label; can be repeated',
      collect,
    )
    .option(
      '-n, --limit <count>',
      'how many (default: 50; all with --from or --csv)',
      positiveInteger,
    );

export function listCommand(context: Context): Command {
  return withFilters(new Command('list'))
    .description('list incidents, newest first')
    .action(async (_own: unknown, list: Command) => {
      const options = list.optsWithGlobals<ListOptions>();
      const period = periodQuery(options);
      const api = await connectApi(options, context.settings);
      const state = options.open === true ? 'open' : undefined;
      const { monitor, group, label } = options;
      const filter = { state, monitor, group, label, ...period } as const;
      const all = await api.incidents({ ...filter, limit: chooseLimit(options, 50) });
      const { terminal } = context;
      if (options.json === true) terminal.json(all);
      else if (options.csv === true) printCsv(terminal, INCIDENTS_CSV, all);
      else if (all.length > 0) printIncidents(all, context);
      else if ((period.from ?? period.to) !== undefined)
        terminal.say('No incident matches in this period.');
      else if ((monitor ?? group ?? label) !== undefined) terminal.say('No incident matches.');
      else terminal.say(options.open === true ? 'No incident is open.' : 'No incidents so far.');
      if (options.json === true || options.csv === true) return;
      const shown = all.flatMap((incident) => incident.regions);
      await mentionSharedMachines(api, terminal, shown);
      await mentionDeclared(api, context);
    });
}

function printIncidents(incidents: readonly IncidentResource[], { terminal }: Context): void {
  const nowMs = Date.now();
  terminal.table(incidents, [
    { title: 'INCIDENT', cell: ({ id }) => id },
    { title: 'MONITOR', cell: ({ monitor }) => monitor },
    {
      title: 'STATE',
      cell: ({ state, kind, planned, corrections }) => {
        const mark = findMark({ corrections });
        if (mark !== null) return `${state}: ${CORRECTION_NAMES[mark]}`;
        if (planned === true) return `${state}: maintenance`;
        return state === 'open'
          ? { text: `open: ${kind}`, colour: kind === 'down' ? 'red' : 'yellow' }
          : { text: `resolved: was ${kind}`, colour: 'green' };
      },
    },
    { title: 'BEGAN', cell: (incident) => instant(incident.beganAt) },
    {
      title: 'LASTED',
      cell: (incident) => formatLength(incident, nowMs),
      align: 'right',
    },
    {
      title: 'SEEN BY',
      cell: ({ regionsDown, regions }) => `${regionsDown.length} of ${regions.length}`,
    },
    { title: 'REASON', cell: ({ reason }) => reason },
  ]);
}

export const formatLength = (incident: IncidentResource, nowMs: number): string =>
  formatSpan(Math.max(0, outageLength(incident, nowMs)));
