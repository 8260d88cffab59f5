/** `trustmonitor slos` */
import { route } from '@trustmonitor/client';
import {
  formatDuration,
  formatSpan,
  SloDetail,
  type SloResource,
  describeQualifiers,
  type SliStatus,
  type SloIncident,
  SLO_KIND,
  Slo,
  TrustMonitorError,
} from '@trustmonitor/protocol';
import type { Command } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';
import type { Cell, Column, Fact } from '@trustmonitor/cli-base/output/table';
import { instant, percent, plural } from '@trustmonitor/cli-base/output/words';
import { resourceCommand } from '../../platform/verbs/resource.ts';
import type { View } from '../../platform/verbs/view.ts';
import { readSelector, withSelector, type SelectorOptions } from '../../platform/input/selector.ts';

const HELP = `
Examples:
  trustmonitor slos                              # every SLO, and what is left of its budget
  trustmonitor slos list --monitor checkout      # those that one monitor is part of
  trustmonitor slos show monitor:checkout        # a monitor's own, and what spent its budget
`;

const VIEW: View<SloResource, SelectorOptions> = {
  kind: { ...SLO_KIND, singular: 'SLO', plural: 'SLOs' },
  summaries: {
    list: 'list SLOs with their remaining error budgets',
    show: 'show an SLO and the incidents that used its budget',
  },
  examples: {
    add: ['checkout --monitor shop target=99.9 window=30d'],
    edit: ['checkout target=99.5'],
  },
  note: 'Without a name, it is named by its id. The flags write its selector.',
  withFlags: withSelector,
  readFlags: (flags) => ({ selector: readSelector(flags) }),
  complete: (fields) => ({ name: fields['id'], ...fields }),
  requireChangeable(id) {
    const [, monitor] = id.split(':');
    if (monitor === undefined) return;
    throw new TrustMonitorError('input.invalid', `${id} is a field of the monitor ${monitor}`, {
      hint: `\`trustmonitor monitors edit ${monitor} slo.target=99.9\`; slo= removes it`,
    });
  },
  filters: [['--monitor <monitor>', 'only those that cover this monitor']],
  answers: { read: SloDetail, write: Slo },
  printList: printSlos,
  async printAdded(added, { api, id, options, terminal }) {
    if (options.json === true) terminal.json(added);
    else terminal.print(`Added SLO ${id}.`);
    const slo = await api.get(route('/v1/slos/{id}', { id }), SloDetail).catch(() => null);
    if (slo?.monitors === 0)
      terminal.say(`Warning: ${id} matches no monitor. Check --monitor, --group and --label.`);
  },
  printOne(slo: SloDetail, call) {
    if (call.options.json === true) call.terminal.json(slo);
    else printSlo(slo, call);
  },
};

export const command = (context: Context): Command =>
  resourceCommand(VIEW, context).addHelpText('after', HELP);

function printSlos(slos: readonly SloResource[], { terminal }: Context): void {
  const rows = slos.flatMap((slo) => slo.indicators.map((status) => ({ slo, status })));
  terminal.table(rows, [
    { title: 'OBJECTIVE', cell: ({ slo }) => slo.id },
    { title: 'SLI', cell: ({ status }) => status.sli },
    { title: 'TARGET', cell: ({ status }) => `${status.target} %`, align: 'right' },
    { title: 'WINDOW', cell: ({ slo }) => formatDuration(slo.level.windowMs), align: 'right' },
    { title: 'MEASURED', cell: ({ status }) => showRatio(status), align: 'right' },
    { title: 'OVER', cell: ({ status }) => formatSpan(status.measuredMs), align: 'right' },
    { title: 'BUDGET', cell: ({ status }) => formatSpan(status.budget.totalMs), align: 'right' },
    { title: 'LEFT', cell: ({ status }) => leftCell(status), align: 'right' },
    { title: 'ALERT', cell: ({ status }) => alertCell(status) },
  ]);
}

function showRatio(status: SliStatus): string {
  const qualifiers = describeQualifiers(status).join(', ');
  return percent(status.ratio) + (qualifiers === '' ? '' : ` (${qualifiers})`);
}

/** An overspent budget is negative. */
const budgetLeft = (ms: number): string => (ms < 0 ? '-' : '') + formatSpan(Math.abs(ms));

function leftCell({ budget }: SliStatus): Cell {
  const { leftMs, leftRatio } = budget;
  const text = `${budgetLeft(leftMs)} (${percent(leftRatio, 0)})`;
  return { text, colour: leftRatio <= 0 ? 'red' : leftRatio < 0.25 ? 'yellow' : 'green' };
}

function alertCell({ alert }: SliStatus): Cell {
  if (alert.pair === null) return { text: 'quiet', colour: 'dim' };
  return {
    text: `burns at ${alert.pair}`,
    colour: alert.severity === 'critical' ? 'red' : 'yellow',
  };
}

function printSlo(slo: SloDetail, { terminal }: Context): void {
  terminal.facts([
    { name: 'Objective', text: `${slo.name} (${slo.id})` },
    { name: 'About', text: slo.monitor ?? plural(slo.monitors, 'monitor') },
    { name: 'Window', text: formatDuration(slo.level.windowMs) },
    ...(slo.level.regions ? [{ name: 'Regions', text: slo.level.regions.join(', ') }] : []),
    ...(slo.owner === null ? [] : [{ name: 'Owner', text: slo.owner }]),
  ]);
  for (const status of slo.indicators) {
    terminal.print('');
    terminal.facts(statusFacts(status, slo));
    terminal.print('');
    terminal.table(status.burn, BURN_COLUMNS);
  }
  const { incidents, besideMs } = slo.spending;
  const columns: Column<SloIncident>[] = [
    { title: 'SPENT BY INCIDENT', cell: ({ incident }) => incident },
    { title: 'MONITOR', cell: ({ monitor }) => monitor },
    { title: 'FROM', cell: ({ from }) => instant(from) },
    { title: 'SPENT', cell: ({ spentMs }) => formatSpan(spentMs), align: 'right' },
    { title: 'OF BUDGET', cell: ({ spentRatio }) => percent(spentRatio, 1), align: 'right' },
    { title: 'REASON', cell: ({ reason }) => reason },
  ];
  if (incidents.length > 0) {
    terminal.print('');
    terminal.table(incidents, columns);
  }
  if (besideMs > 0) terminal.print(`\nIn no incident: ${formatSpan(besideMs)}, never confirmed.`);
}

function statusFacts(status: SliStatus, { level, held = [] }: SloDetail): Fact[] {
  const { budget, measuredMs, unknownMs, sli, target, answers, requests } = status;
  const within =
    sli === 'latency' && level.latency !== null
      ? ` of answers within ${formatDuration(level.latency.thresholdMs)}`
      : requests === undefined
        ? ' of the time'
        : ' of requests';
  const failed =
    requests === undefined ? '' : `, ${requests.bad} of ${requests.all} requests failed`;
  const slow = answers === null ? failed : `, ${answers.slow} of ${answers.all} answers slow`;
  return [
    { name: 'Target', text: `${target} %${within}` },
    { name: 'Measured', text: `${showRatio(status)} since ${instant(status.from)}${slow}` },
    {
      name: 'Measured over',
      text: `${formatSpan(measuredMs)}; ${formatSpan(unknownMs)} unknown, not counted`,
    },
    {
      name: 'Budget',
      text: `${budgetLeft(budget.leftMs)} left of ${formatSpan(budget.totalMs)}, ${formatSpan(budget.spentMs)} spent`,
      colour: leftCell(status).colour,
    },
    { name: 'Alert', ...alertCell(status) },
    ...held
      .filter((hold) => hold.sli === sli)
      .map(({ kind, until }) => ({
        name: 'Held',
        text: `${kind === 'explained' ? 'an incident explains it' : kind.replace('_', ' ')}${until === null ? '' : `, until ${instant(until)}`}`,
      })),
  ];
}

const burnRate = (rate: number | null, windowMs: number): string =>
  `${rate === null ? '-' : `${rate.toFixed(1)}x`} in ${formatDuration(windowMs)}`;

const BURN_COLUMNS: Column<SliStatus['burn'][number]>[] = [
  { title: 'BURNS ABOVE', cell: ({ pair }) => pair },
  { title: 'LONG', cell: ({ longMs, longRate }) => burnRate(longRate, longMs) },
  {
    title: 'SHORT',
    cell: ({ shortMs, shortRate, shortMeasuredMs }) =>
      shortMeasuredMs === undefined
        ? burnRate(shortRate, shortMs)
        : `${burnRate(shortRate, Math.ceil(shortMeasuredMs / 60_000) * 60_000)} measured of ${formatDuration(shortMs)}`,
  },
  {
    title: '',
    cell: ({ firing }) => (firing ? { text: 'firing', colour: 'red' } : ''),
  },
];
