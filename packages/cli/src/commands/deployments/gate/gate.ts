/** `trustmonitor gate --service S [--stage canary]`: checks whether a deployment may proceed. */
import { parseDuration, GateDecision } from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectApi } from '../../../platform/api/client.ts';
import type { Context } from '../../../platform/context.ts';
import { EXIT, type ExitCode } from '../../../platform/exit.ts';
import { withApiData, type ApiDataOptions } from '../../../platform/input/options.ts';
import { printable } from '../../../platform/output/printable.ts';
import { gateFacts, policyName } from './words.ts';

interface Options extends ApiDataOptions {
  readonly service: string;
  readonly stage?: string;
  readonly release?: string;
  readonly window?: string;
}

const EXIT_OF = { allowed: EXIT.ok, refused: EXIT.failed, indeterminate: EXIT.indeterminate };

/** A separate exit code if only requests are missing, since waiting helps then. A reason starts with its rule. */
function exitCodeOf({ outcome, reasons }: GateDecision): ExitCode {
  const isTraffic = reasons.length > 0 && reasons.every((reason) => reason.startsWith('traffic.'));
  return outcome === 'indeterminate' && isTraffic ? EXIT.notEnoughData : EXIT_OF[outcome];
}

export function command(context: Context): Command {
  return withApiData(new Command('gate'))
    .requiredOption('-s, --service <name>', 'the service to deploy')
    .option('--stage <stage>', 'the target stage (production)')
    .option('-r, --release <version>', 'the version')
    .option('-w, --window <duration>', 'period of user requests to evaluate, such as 2m (30s)')
    .addHelpText(
      'after',
      `
The answer is signed, and written to the log and to the audit log. Proceed only on exit code 0.
Exit codes: 0 allowed, 1 refused, 6 undecided (a fact is missing, or the policy is unreachable);
7 not enough requests of this stage to judge by: wait, or ask with a longer --window;
2 no such stage, 4 permission denied, 5 no answer.

Example:
  $ trustmonitor gate --service checkout --stage canary && ./deploy.sh`,
    )
    .action(async (options: Options) => {
      const { service, stage, release, window } = options;
      const windowMs = window === undefined ? undefined : parseDuration(window, '--window');
      const body = { service, stage, version: release, windowMs };
      const api = await connectApi(options, context.settings);
      const decision = await api.post('/v1/gate', GateDecision, body);
      if (options.json === true) context.terminal.json(decision);
      else print(decision, context);
      context.exitCode = exitCodeOf(decision);
    });
}

const COLOUR_OF_OUTCOME = { allowed: 'green', refused: 'red', indeterminate: 'yellow' } as const;
const COLOUR_OF_RESULT = {
  passed: 'green',
  failed: 'red',
  unknown: 'yellow',
  skipped: 'dim',
} as const;

function print(decision: GateDecision, { terminal }: Context): void {
  const { paint } = terminal;
  const { outcome, service, stage, rules, reasons, policy, id, digest } = decision;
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
  const word = paint(COLOUR_OF_OUTCOME[outcome], outcome.toUpperCase());
  terminal.print(`\n${word}: ${service} to ${stage}`);
  terminal.say(`Decision ${id}, signed: ${digest}`);
}
