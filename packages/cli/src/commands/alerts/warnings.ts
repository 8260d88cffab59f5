/** `trustmonitor warnings [list|show|ack|unack|escalate|resolve|domains]` */
import { route } from '@trustmonitor/client';
import {
  selectableOfSource,
  describeRegistration,
  DomainResource,
  Escalated,
  TrustMonitorError,
  WarningDetail,
  WarningResource,
} from '@trustmonitor/protocol';
import { Command } from 'commander';
import { answerCommands, describeAck, type Answerable } from './acknowledgement.ts';
import { connectApi, type ApiClient } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { positiveInteger, withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import type { Column, Fact } from '@trustmonitor/cli-base/output/table';
import { instant } from '@trustmonitor/cli-base/output/words';
import { findToAcknowledge } from './firing.ts';
import { printAlerts } from './incidents.ts';
import { withVerbs } from '../../platform/verbs/noun.ts';
import { connectToChange } from '../../platform/ask-first.ts';

interface ListOptions extends ApiDataOptions {
  readonly all?: boolean;
  readonly monitor?: string;
  readonly source?: string;
  readonly kind?: string;
  readonly limit: number;
}

export function command(context: Context): Command {
  const answer =
    'it ends with its cause; until then, run `trustmonitor alerts ack ID` or `trustmonitor silences add`';
  const warnings = withVerbs(new Command('warnings'), {
    list: listCommand(context),
    show: showCommand(context),
    add: 'checks raise warnings; add a condition with `trustmonitor monitors edit ID warn=ASSERTION`',
    edit: answer,
    delete: answer,
  });
  // The help teaches those of `alerts`. The manual of 0.11.0 has these too.
  for (const one of answerCommands(context, WARNINGS)) warnings.addCommand(one, { hidden: true });
  return warnings.addCommand(resolveCommand(context)).addCommand(domainsCommand(context));
}

function listCommand({ terminal, settings }: Context): Command {
  return withApiData(new Command('list'))
    .description('list open warnings, newest first')
    .option('--all', 'include resolved ones')
    .option('--monitor <monitor>', 'only those of this monitor')
    .option('--source <source>', 'only the alerts of this source')
    .option('--kind <kind>', 'only those of this kind, such as certificate')
    .option('-n, --limit <count>', 'how many', positiveInteger, 200)
    .action(async (options: ListOptions) => {
      const { all = false, monitor, source, kind, limit } = options;
      const api = await connectApi(options, settings);
      const query = { state: all ? undefined : 'open', monitor, source, kind, limit } as const;
      const warnings = await api.list('/v1/warnings', WarningResource, query);
      if (options.json === true) terminal.json(warnings);
      else if (warnings.length > 0) terminal.table(warnings, COLUMNS);
      else terminal.say(all ? 'No warnings so far.' : 'No warning is open.');
    });
}

function showCommand(context: Context): Command {
  return withApiData(new Command('show'))
    .description('show a warning, what to do about it, and who was notified')
    .argument('<id>', 'id of the warning, or "latest"')
    .action(async (id: string, options: ApiDataOptions) => {
      const api = await connectApi(options, context.settings);
      const warning = await api.get(
        route('/v1/warnings/{id}', { id: await idOf(api, id) }),
        WarningDetail,
      );
      if (options.json === true) context.terminal.json(warning);
      else {
        context.terminal.facts(factsOf(warning));
        printAlerts(warning.alerts, context);
      }
    });
}

const WARNINGS: Answerable = {
  noun: 'a warning',
  argument: 'id of the warning, or "latest"',
  find: async (api, given) =>
    given === 'latest' ? findToAcknowledge(api, 'warning', given, idOf) : given,
  name: ({ id }) => `Warning ${id}`,
  async acknowledge(api, id, body) {
    const json = await api.post(route('/v1/warnings/{id}/ack', { id }), WarningResource, body);
    return { json, ack: json.acknowledged };
  },
  async unacknowledge(api, { id }) {
    await api.delete(route('/v1/warnings/{id}/ack', { id }));
    const json = await api.get(route('/v1/warnings/{id}', { id }), WarningDetail);
    return { json, isOpen: json.state === 'open' };
  },
  escalate: (api, { id }) =>
    api.post(route('/v1/warnings/{id}/escalate', { id }), Escalated, undefined),
};

function resolveCommand({ terminal, settings }: Context): Command {
  return withApiData(new Command('resolve'))
    .description('resolve the alert of a source; it opens again if the sender repeats it')
    .argument('<id>', 'id of the warning, or "latest"')
    .action(async (id: string, options: ApiDataOptions) => {
      const api = await connectToChange(options, { settings, terminal });
      const path = route('/v1/warnings/{id}/resolve', { id: await idOf(api, id) });
      const warning = await api.post(path, WarningResource, undefined);
      if (options.json === true) terminal.json(warning);
      else terminal.say(`Warning ${warning.id} is resolved.`);
    });
}

function domainsCommand({ terminal, settings }: Context): Command {
  return withApiData(new Command('domains'))
    .description('list monitored domains, and when their registrations end')
    .action(async (options: ApiDataOptions) => {
      const api = await connectApi(options, settings);
      const domains = await api.list('/v1/domains', DomainResource, {});
      if (options.json === true) terminal.json(domains);
      else if (domains.length > 0) terminal.table(domains, DOMAIN_COLUMNS);
      else terminal.say('No domain is watched.');
    });
}

async function idOf(api: ApiClient, id: string): Promise<string> {
  if (id !== 'latest') return id;
  const [newest] = await api.list('/v1/warnings', WarningResource, { limit: 1 });
  if (newest === undefined) throw new TrustMonitorError('not_found', 'there is no warning yet');
  return newest.id;
}

function stateOf({ state, acknowledged }: WarningResource) {
  if (state === 'resolved') return { text: state, colour: 'green' } as const;
  return { text: acknowledged === null ? state : 'acknowledged', colour: 'yellow' } as const;
}

function monitorsOf({ monitors, monitorCount, inbound }: WarningResource, limit: number): string {
  if (inbound !== undefined) return selectableOfSource(inbound).id;
  const more = monitorCount - limit;
  return monitors.slice(0, limit).join(', ') + (more > 0 ? ` and ${more} more` : '');
}

const COLUMNS: Column<WarningResource>[] = [
  { title: 'WARNING', cell: ({ id }) => id },
  {
    title: 'KIND',
    cell: ({ kind, inbound, severity }) => (inbound ? `${kind}, ${severity}` : kind),
  },
  { title: 'STATE', cell: stateOf },
  { title: 'MONITORS', cell: (warning) => monitorsOf(warning, 2) },
  { title: 'OPENED', cell: ({ openedAt }) => instant(openedAt) },
  { title: 'SUMMARY', cell: ({ summary }) => summary },
];

const DOMAIN_COLUMNS: Column<DomainResource>[] = [
  { title: 'DOMAIN', cell: ({ domain }) => domain },
  {
    title: 'CHECKED',
    cell: ({ checkedAt }) => (checkedAt === null ? 'never' : instant(checkedAt)),
  },
  { title: 'REGISTRATION', cell: describeRegistration },
];

function factsOf(warning: WarningResource): Fact[] {
  const { acknowledged: ack, resolvedAt, resolution, inbound } = warning;
  const labels = Object.entries(inbound?.labels ?? {}).map((pair) => pair.join('='));
  const facts: Fact[] = [
    { name: 'Warning', text: `${warning.id} (${warning.kind})` },
    { name: 'State', ...stateOf(warning) },
    { name: 'Summary', text: warning.summary },
    ...warning.reason.split('\n').map((text, i) => ({ name: i === 0 ? 'Reason' : '', text })),
    { name: 'What to do', text: warning.advice ?? '' },
    { name: 'Monitors', text: monitorsOf(warning, 100) },
    { name: 'Severity', text: inbound ? warning.severity : '' },
    { name: 'Labels', text: labels.join(', ') },
    ...(inbound?.links ?? []).map(({ label, url }) => ({ name: label, text: url })),
    { name: 'Regions', text: warning.regions.join(', ') },
    { name: 'Opened', text: instant(warning.openedAt) },
    {
      name: 'Acknowledged',
      text: ack
        ? `${instant(ack.at)} ${describeAck(ack.by, ack.until)} ${ack.note ?? ''}`.trim()
        : '',
    },
    { name: 'Resolved', text: resolvedAt ? `${instant(resolvedAt)}: ${resolution ?? ''}` : '' },
  ];
  return facts.filter(({ text }) => text !== '');
}
