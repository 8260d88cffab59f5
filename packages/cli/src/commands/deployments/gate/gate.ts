/** `trustmonitor gate --service S [--stage canary]`: checks whether a deployment may proceed. */
import { parseDuration, GateDecision, GatePreview } from '@trustmonitor/protocol';
import { Command, Option } from 'commander';
import { connectApi, type ApiClient } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { EXIT } from '@trustmonitor/cli-base/exit';
import { withApiData, type ApiDataOptions } from '../../../platform/input/options.ts';
import { printable } from '@trustmonitor/cli-base/output/printable';
import {
  overrideOption,
  readWatchTimes,
  refuseWithout,
  withWatchTimes,
  type GateOptions,
  type WatchTimes,
} from './options.ts';
import { COLOUR_OF_RESULT, describeOutcome, exitCodeOf } from './outcome.ts';
import { limitWait, watchGate, type Question } from './watch.ts';
import { gateFacts, policyName } from './words.ts';
import { command as decisionsCommand } from './decisions.ts';

interface Options extends ApiDataOptions, GateOptions {
  readonly service?: string;
  readonly stage?: string;
  readonly release?: string;
  readonly window?: string;
  readonly watch?: boolean;
}

export function command(context: Context): Command {
  const gate: Command = withApiData(new Command('gate'))
    .addCommand(decisionsCommand(context))
    // Commander would require it of `decisions` too.
    .option('-s, --service <name>', 'the service to deploy; required')
    .option('--stage <stage>', 'the target stage (production)')
    .option('-r, --release <version>', 'the version')
    .option('-w, --window <duration>', 'period of user requests to evaluate, such as 2m (30s)')
    .addOption(overrideOption())
    .addOption(
      new Option(
        '--watch',
        'show the rules while requests gather, until the gate decides',
      ).conflicts('override'),
    );
  return withWatchTimes(gate)
    .addHelpText(
      'after',
      `
The answer is signed, and written to the log and to the change history. Proceed only on exit code 0.
Exit codes: 0 allowed or overridden, 1 refused, 6 undecided (a fact is missing, or the policy is unreachable);
7 not enough requests of this stage to judge by: use --watch, or a longer --window;
2 no such stage, 4 permission denied, 5 no answer.

Example:
  $ trustmonitor gate --service checkout --stage canary && ./deploy.sh`,
    )
    .action(async (options: Options) => {
      const { service, stage, release, window, override } = options;
      if (service === undefined)
        gate.error("error: required option '-s, --service <name>' not specified");
      if (options.watch !== true) refuseWithout('--watch', options, ['minTime', 'timeout']);
      const times = readWatchTimes(options);
      const windowMs = window === undefined ? undefined : parseDuration(window, '--window');
      const body = { service, stage, version: release, windowMs };
      const api = await connectApi(options, context.settings);
      const decision =
        options.watch === true
          ? await watch(api, body, times, context)
          : await api.post('/v1/gate', GateDecision, { ...body, override });
      if (options.json === true) context.terminal.json(decision);
      else print(decision, context);
      context.exitCode = decision.override === undefined ? exitCodeOf(decision) : EXIT.ok;
    });
}

/** Throws if the server cannot be reached at the start, or has signed nothing in the end. */
async function watch(
  api: ApiClient,
  question: Question,
  times: WatchTimes,
  { terminal }: Context,
): Promise<GateDecision> {
  const { facts } = await api.post('/v1/gate/preview', GatePreview, question, limitWait());
  const isGathering = facts.traffic !== undefined && question.windowMs === undefined;
  return watchGate(question, { api, terminal, isGathering, judgesChecks: true, ...times });
}

function print(decision: GateDecision, { terminal }: Context): void {
  const { rules, reasons, policy, id, digest } = decision;
  terminal.facts(gateFacts(decision));
  if (rules.length > 0) {
    terminal.print('');
    terminal.table(rules, [
      { title: 'RULE', cell: ({ rule }) => rule },
      {
        title: 'RESULT',
        cell: ({ result }) => ({ text: result, colour: COLOUR_OF_RESULT[result] }),
      },
      { title: 'WHY', cell: ({ detail }) => detail },
    ]);
  } else {
    terminal.print(`\n${policyName(policy)} says:`);
    terminal.print((reasons.length === 0 ? ['proceed'] : reasons.map(printable)).join('\n'));
  }
  for (const note of decision.notes ?? []) terminal.print(`\n${printable(note)}`);
  terminal.print(`\n${describeOutcome(decision, terminal.paint)}`);
  terminal.say(`Decision ${id}, signed: ${digest}`);
}
