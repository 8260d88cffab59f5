/** `trustmonitor traffic test FILE`: shows how an agent reads an access log. It needs no server. */
import { tryLog, tryTrafficFile, type LogTrial } from '@trustmonitor/agent';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { Command } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';
import { EXIT } from '@trustmonitor/cli-base/exit';
import { jsonOption, type JsonOption } from '../../platform/input/options.ts';
import { printable } from '@trustmonitor/cli-base/output/printable';
import type { Column, Fact } from '@trustmonitor/cli-base/output/table';
import type { Terminal } from '@trustmonitor/cli-base/output/terminal';
import { instant, plural } from '@trustmonitor/cli-base/output/words';

interface Options extends JsonOption {
  readonly format?: string;
}

export function command(context: Context): Command {
  const test = new Command('test')
    .description('show how an agent reads an access log, or all logs of a traffic file')
    .argument('<file>', 'an access log, also as .gz, or a traffic.yaml')
    .option('--format <format>', "nginx's log_format or Apache's LogFormat (detected)")
    .option(...jsonOption)
    .addHelpText(
      'after',
      `
Exit codes: 0 read, 1 a problem, such as many unread lines or a setting that matches nothing, 2 bad file or format.

Examples:
  $ trustmonitor traffic test /var/log/nginx/access.log
  $ trustmonitor traffic test access.log --format '$remote_addr [$time_local] "$request" $status $request_time'
  $ trustmonitor traffic test /var/lib/trustmonitor-agent/traffic.yaml`,
    )
    .action(async (file: string, options: Options) => {
      const isSound = await (/\.ya?ml$/i.test(file) ? testSources : testLog)(
        file,
        options,
        context,
      );
      if (!isSound) context.exitCode = EXIT.failed;
    });
  return new Command('traffic').addCommand(test);
}

async function testLog(file: string, options: Options, { terminal }: Context): Promise<boolean> {
  const trial = await tryLog(file, options.format ?? null);
  if (options.json === true) terminal.json(trial);
  else printLog(trial, terminal);
  return isSound(trial);
}

async function testSources(
  file: string,
  options: Options,
  { terminal }: Context,
): Promise<boolean> {
  if (options.format !== undefined) {
    throw new TrustMonitorError('input.invalid', '--format is for a log, not for a traffic file', {
      hint: 'Write it as `format` of the entry in the file.',
    });
  }
  const { logs, metrics } = await tryTrafficFile(file);
  if (options.json === true) {
    const sum = (key: 'requests' | 'unread'): number =>
      logs.reduce((all, one) => all + one[key], 0);
    const slowest = logs.flatMap(({ p99Ms }) => p99Ms ?? []);
    const p99Ms = slowest.length === 0 ? null : Math.max(...slowest);
    terminal.json({ requests: sum('requests'), unread: sum('unread'), p99Ms, logs, metrics });
  } else {
    if (logs.length + metrics.length === 0) terminal.print(`${file} has no entries.`);
    for (const trial of logs) {
      terminal.print(`${printable(trial.log)}\n`);
      printLog(trial, terminal);
      terminal.print('');
    }
    for (const { url, notes, problems } of metrics) {
      terminal.facts([
        { name: 'Metrics', text: url },
        ...notes.map(noteFact),
        ...problems.map(problemFact),
      ]);
    }
  }
  return logs.every(isSound) && metrics.every(({ problems }) => problems.length === 0);
}

const isSound = ({ problems }: LogTrial): boolean => problems.length === 0;

const inMs = (ms: number | null): string => (ms === null ? '-' : `${ms} ms`);
const noteFact = (text: string): Fact => ({ name: 'Note', text, colour: 'yellow' });
const problemFact = (text: string): Fact => ({ name: 'Problem', text, colour: 'red' });
const MAX_PATH_CHARS = 60;

const COLUMNS: Column<LogTrial['samples'][number]>[] = [
  { title: 'LINE', align: 'right', cell: ({ line }) => String(line) },
  { title: 'TIME', cell: ({ at }) => instant(at) },
  { title: 'CLIENT', cell: ({ client }) => client ?? '-' },
  { title: 'STATUS', align: 'right', cell: ({ status }) => String(status) },
  { title: 'LATENCY', align: 'right', cell: ({ latencyMs }) => inMs(latencyMs) },
  { title: 'PATH', cell: ({ path }) => path?.slice(0, MAX_PATH_CHARS) ?? '-' },
];

function printLog(trial: LogTrial, terminal: Terminal): void {
  const { samples, unread, unreadSamples, notes, problems } = trial;
  if (samples.length > 0) {
    terminal.table(samples, COLUMNS);
    terminal.print('');
  }
  terminal.facts([
    { name: 'Requests', text: requestWords(trial) },
    ...trial.stages.map(({ service, stage, requests }) => ({
      name: 'Stage',
      text: `${service}, ${stage}: ${plural(requests, 'request')}`,
    })),
    unread === 0
      ? { name: 'Unread', text: 'none' }
      : { name: 'Unread', text: plural(unread, 'line'), colour: 'red' },
    ...unreadSamples.map(({ line, text }) => ({ name: `  line ${line}`, text })),
    ...(samples.length === 0 ? [] : featureFacts(trial)),
    ...notes.map(noteFact),
    ...problems.map(problemFact),
  ]);
}

function requestWords(trial: LogTrial): string {
  const { requests, errors, clientErrors, abandoned, passedOver, probes, unmatched } = trial;
  return [
    `${requests}, with ${plural(errors + abandoned + trial.cutOff, 'error')} and ${plural(clientErrors - abandoned, 'client error')}`,
    ...(abandoned === 0 ? [] : [`${abandoned} abandoned after an unusual wait`]),
    ...(passedOver === 0
      ? []
      : [`${plural(passedOver, 'failed attempt')} retried on another upstream`]),
    ...(probes === 0 ? [] : [`not counted: ${plural(probes, 'check')} of TrustMonitor`]),
    ...(unmatched === 0 ? [] : [`not counted: ${unmatched} that no entry matches`]),
  ].join('; ');
}

function featureFacts({ missing, canaryFields, p50Ms, p95Ms, p99Ms }: LogTrial): Fact[] {
  const fact = (name: string, lack: string | null, text: string): Fact =>
    lack === null ? { name, text } : { name, text: lack, colour: 'yellow' };
  return [
    fact('Latency', missing.latency, `p50 ${inMs(p50Ms)}, p95 ${inMs(p95Ms)}, p99 ${inMs(p99Ms)}`),
    fact('Bans', missing.bans, "the lines have the client's address"),
    fact('Canaries', missing.canaries, `\`match\` can use ${canaryFields.join(', ')}`),
  ];
}
