/** `trustmonitor alerts [list|show|ack|unack|escalate|review]` */
import { route } from '@trustmonitor/client';
import {
  ALERTS_CSV,
  CORRECTION_NAMES,
  AlertDetail,
  AlertResource,
  Escalated,
  formatSpan,
  TrustMonitorError,
} from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectApi, type ApiClient } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { withMonitor } from '../../platform/names/resolve.ts';
import { isUuid } from '../../platform/input/incident-id.ts';
import { positiveInteger, withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import { chooseLimit, withPeriod, type PeriodOptions } from '../../platform/input/period.ts';
import { periodQuery } from '../../platform/input/times.ts';
import { printCsv } from '../../platform/output/csv.ts';
import type { Column, Fact } from '@trustmonitor/cli-base/output/table';
import { instant } from '@trustmonitor/cli-base/output/words';
import { answerCommands, type Answerable } from './acknowledgement.ts';
import { printAlerts } from './incidents.ts';
import { reviewCommand } from './review.ts';
import { withVerbs } from '../../platform/verbs/noun.ts';

interface ListOptions extends ApiDataOptions, PeriodOptions {
  readonly resolved?: true;
  readonly monitor?: string;
  readonly source?: string;
  readonly limit?: number;
}

const read = (api: ApiClient, id: string) => api.get(route('/v1/alerts/{id}', { id }), AlertDetail);

const ALERTS: Answerable = {
  noun: 'an alert',
  argument: 'id of the alert, "latest", or a monitor’s id or name for its most urgent',
  groupOption: ['--no-incident-group', 'leave out the other alerts of its incident group'],
  find: findAlert,
  name: ({ id }) => `Alert ${id}`,
  async acknowledge(api, id, body) {
    const json = await api.post(route('/v1/alerts/{id}/ack', { id }), AlertDetail, body);
    return { json, ack: json.state === 'resolved' ? null : json.acknowledged };
  },
  async unacknowledge(api, target) {
    await api.delete(route('/v1/alerts/{id}/ack', target));
    const json = await read(api, target.id);
    return { json, isOpen: json.state !== 'resolved' };
  },
  escalate: (api, target) =>
    api.post(route('/v1/alerts/{id}/escalate', target), Escalated, undefined),
};

export function command(context: Context): Command {
  const answer =
    'it ends with its cause; until then, run `trustmonitor alerts ack ID` or `trustmonitor silences add`';
  const alerts = withVerbs(new Command('alerts'), {
    list: listCommand(context),
    show: showCommand(context),
    add: 'monitors and sources raise alerts; for a test, run `trustmonitor channels test ID`',
    edit: answer,
    delete: answer,
  });
  for (const one of answerCommands(context, ALERTS)) alerts.addCommand(one);
  return alerts.addCommand(reviewCommand(context));
}

function listCommand({ terminal, settings }: Context): Command {
  return withPeriod(withApiData(new Command('list')))
    .description('list open alerts, who knows of them, and what happens next')
    .option('--resolved', 'list resolved ones instead')
    .option('--monitor <monitor>', 'only those of this monitor')
    .option('--source <source>', 'only those of this source')
    .option(
      '-n, --limit <count>',
      'how many (default: 200; all with --from or --csv)',
      positiveInteger,
    )
    .action(async (options: ListOptions) => {
      const { resolved, monitor, source } = options;
      const query = { monitor, source, ...periodQuery(options), limit: chooseLimit(options, 200) };
      const api = await connectApi(options, settings);
      const state = resolved ? 'resolved' : 'open';
      const alerts = await api.list('/v1/alerts', AlertResource, { state, ...query });
      if (options.json === true) terminal.json(alerts);
      else if (options.csv === true) printCsv(terminal, ALERTS_CSV, alerts);
      else if (alerts.length > 0) terminal.table(alerts, COLUMNS);
      else if ((query.from ?? query.to) !== undefined)
        terminal.say(`No alert of this period is ${state}.`);
      else terminal.say(`No alert is ${state}.`);
    });
}

function showCommand(context: Context): Command {
  return withApiData(new Command('show'))
    .description('show an alert, and who was notified')
    .argument('<id>', ALERTS.argument)
    .action(async (given: string, options: ApiDataOptions) => {
      const api = await connectApi(options, context.settings);
      const alert = await read(api, await findAlert(api, given));
      if (options.json === true) context.terminal.json(alert);
      else {
        context.terminal.facts(listFacts(alert).filter(({ text }) => text !== ''));
        printAlerts(alert.receivers, context);
      }
    });
}

/** Throws `not_found`. */
async function findAlert(api: ApiClient, given: string): Promise<string> {
  if (isUuid(given)) return given;
  if (given === 'latest') return findOpenAlert(api, given, undefined);
  return withMonitor(api, given, (monitor) => findOpenAlert(api, given, monitor));
}

async function findOpenAlert(
  api: ApiClient,
  given: string,
  monitor: string | undefined,
): Promise<string> {
  const open = await api.list('/v1/alerts', AlertResource, { monitor, limit: 200 });
  // A line that is another monitor's stands for this one's alert too.
  const ids = open.map(
    ({ id, members, covers, ...line }) =>
      (line.monitor === monitor
        ? null
        : [...members.first, ...covers.first].find((one) => one.monitor === monitor)?.id) ?? id,
  );
  const id = monitor === undefined ? ids.toSorted().at(-1) : ids[0];
  if (id !== undefined) return id;
  throw new TrustMonitorError('not_found', `no alert${monitor ? ` of "${monitor}"` : ''} is open`, {
    hint: '`trustmonitor alerts` lists their ids; add `--resolved` for past ones',
  });
}

function describeState({ state, needsAnswer, markedAs }: AlertResource) {
  const text = markedAs === undefined ? state : `${state}: ${CORRECTION_NAMES[markedAs]}`;
  if (state === 'resolved') return { text, colour: 'green' } as const;
  return { text: state, colour: needsAnswer ? 'red' : 'yellow' } as const;
}

const tellWhoKnows = ({ whoKnows: { text, at } }: AlertResource): string =>
  at === null ? text : `${text}, ${formatSpan(Date.now() - Date.parse(at))} ago`;

function tellWhatIsNext({ next }: AlertResource): string {
  if (next === null) return '';
  return next.at === null
    ? next.text
    : `${next.text} in ${formatSpan(Date.parse(next.at) - Date.now())}`;
}

const nameOthers = ({ count, first }: AlertResource['members']): string =>
  first.map(({ name }) => name).join(', ') +
  (count > first.length ? ` and ${count - first.length} more` : '');

const COLUMNS: Column<AlertResource>[] = [
  { title: 'ALERT', cell: ({ id }) => id },
  { title: 'STATE', cell: describeState },
  { title: 'SEVERITY', cell: ({ severity }) => severity },
  { title: 'WHAT', cell: ({ title, group }) => (group === null ? title : `${title} (${group})`) },
  { title: 'WHO KNOWS', cell: tellWhoKnows },
  { title: 'NEXT', cell: tellWhatIsNext },
];

const listFacts = (alert: AlertResource): Fact[] => [
  { name: 'Alert', text: `${alert.id} (${alert.kind}, ${alert.severity})` },
  { name: 'State', ...describeState(alert) },
  { name: 'What', text: alert.title },
  { name: 'Target', text: alert.target ?? '' },
  { name: 'Group', text: alert.group ?? '' },
  { name: 'Reason', text: alert.reason ?? '' },
  { name: 'Also down', text: nameOthers(alert.members) },
  { name: 'Also covers', text: nameOthers(alert.covers) },
  { name: 'Since', text: instant(alert.since) },
  { name: 'Resolved', text: alert.resolvedAt === null ? '' : instant(alert.resolvedAt) },
  { name: 'Who knows', text: tellWhoKnows(alert) },
  { name: 'Note', text: alert.acknowledged?.note ?? '' },
  { name: 'Next', text: tellWhatIsNext(alert) },
  { name: 'Runbook', text: alert.runbook },
];
