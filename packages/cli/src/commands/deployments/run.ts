/** `trustmonitor deployments run` */
import { cleanText } from '@trustmonitor/protocol';
import { Command, Option } from 'commander';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import type { ApiOptions } from '@trustmonitor/cli-base/api/locate';
import type { Context } from '@trustmonitor/cli-base/context';
import type { ExitCode } from '@trustmonitor/cli-base/exit';
import { withApi } from '../../platform/input/options.ts';
import {
  overrideOption,
  readWatchTimes,
  refuseWithout,
  usageError,
  withWatchTimes,
  type GateOptions,
} from './gate/options.ts';
import { CanaryRollout, STEPS, type Steps } from './rollout/canary.ts';
import { rollOut } from './rollout/plain.ts';

export interface ReleaseOptions extends ApiOptions {
  readonly service: string;
  readonly release: string;
  readonly committed?: string;
}

interface RunOptions extends Omit<ReleaseOptions, 'release'>, GateOptions, Partial<Steps> {
  readonly release?: string;
}

/** `fallback` describes the default version. Without one, it is required. */
export const withRelease = (command: Command, fallback?: string): Command =>
  command
    .requiredOption('-s, --service <name>', 'the deployed service')
    .addOption(
      new Option(
        '-r, --release <version>',
        fallback ? `the version (${fallback})` : 'the version',
      ).makeOptionMandatory(fallback === undefined),
    )
    .option('--committed <time>', 'when the change was committed: $(git show -s --format=%cI)');

const HELP = `
With --canary, it asks the gate, runs the canary, watches its requests, and promotes or rolls back.
Ctrl-C rolls back. So does a server that is still lost at the timeout. A rollback is never gated.
Exit codes: 0 promoted, 1 refused or a command failed, 5 no answer, 6 or 7 undecided,
8 the rollback failed, 130 interrupted.

One command after -- is recorded but not gated, and runs even if the server is unavailable.
The exit code is the command's.

Examples:
  $ trustmonitor deployments run --service shop --canary './deploy canary' --promote './deploy all' --rollback './deploy back'
  $ trustmonitor deployments run --service checkout --release v1.42.0 -- ./deploy.sh production`;

export function runCommand(context: Context): Command {
  const command = withRelease(new Command('run'), 'the time of the start')
    .description('run a rollout, and record its start, end and outcome')
    .argument('[command...]', 'a rollout without a canary, after --')
    .option('--canary <command>', 'give some requests to the new version')
    .option('--promote <command>', 'give it all requests')
    .option('--rollback <command>', 'return to the old version')
    .addOption(overrideOption());
  return withApi(withWatchTimes(command))
    .addHelpText('after', HELP)
    .action(async (words: string[], options: RunOptions) => {
      context.exitCode = (await run(words, options, context)) as ExitCode;
    });
}

async function run(words: string[], options: RunOptions, context: Context): Promise<number> {
  const { service, committed: committedAt, override } = options;
  // Cleaned as the server does, because it is printed even if the server is away.
  const version = cleanText(options.release ?? new Date().toISOString().replace(/\.\d+/, ''));
  const release = { service, version, committedAt };
  if (words.length > 0 && STEPS.every((name) => options[name] === undefined)) {
    refuseWithout('--canary', options, ['override', 'minTime', 'timeout']);
    return rollOut(words, release, await connectApi(options, context.settings), context);
  }
  const plan = {
    release,
    steps: readSteps(words, options),
    times: readWatchTimes(options),
    override,
  };
  return new CanaryRollout(plan, await connectApi(options, context.settings), context).run();
}

/** Throws `input.invalid` unless all three are given, and no other command. */
function readSteps(words: readonly string[], options: RunOptions): Steps {
  const { canary = '', promote = '', rollback = '' } = options;
  const steps = { canary, promote, rollback };
  if (words.length > 0) {
    const message = `"${words.join(' ')}" is not part of --canary, --promote or --rollback`;
    throw usageError('command', message, "quote each command, such as --canary './deploy canary'");
  }
  const missing = STEPS.filter((name) => steps[name].trim() === '').map((name) => `--${name}`);
  if (missing.length === 0) return steps;
  throw usageError(
    missing.join(', '),
    'a command is missing',
    'give --canary, --promote and --rollback, or one command after --',
  );
}
