/** The `drain` and `undrain` subcommands of `regions` and `agents`. */
import { route, type Route } from '@trustmonitor/client';
import { DrainResource } from '@trustmonitor/protocol';
import { Command } from 'commander';
import { setTimeout as sleep } from 'node:timers/promises';
import { connectApi, type ApiClient } from '@trustmonitor/cli-base/api/client';
import type { ApiOptions } from '@trustmonitor/cli-base/api/locate';
import type { Context } from '@trustmonitor/cli-base/context';
import { EXIT } from '@trustmonitor/cli-base/exit';
import { withApi } from '../../platform/input/options.ts';
import { connectToChange } from '../../platform/ask-first.ts';

type DrainKind = 'region' | 'agent';

const drainPath = (
  kind: DrainKind,
  name: string,
): Route<'/v1/regions/{region}/drain' | '/v1/agents/{agent}/drain'> =>
  kind === 'region'
    ? route('/v1/regions/{region}/drain', { region: name })
    : route('/v1/agents/{agent}/drain', { agent: name });

interface DrainOptions extends ApiOptions {
  readonly reason?: string;
  readonly force?: boolean;
}

const WHAT: Readonly<Record<DrainKind, string>> = {
  region: 'take a region out of the rounds for planned work; it is not reported as lost',
  agent: 'stop sending jobs to an agent for planned work; waits for its confirmation',
};

/** Keepalives come every 2 s. An agent learns of the drain from one and confirms it in the next. */
const CONFIRMED_WITHIN_MS = 10_000;
const POLL_MS = 500;

export function drainCommand(context: Context, kind: DrainKind): Command {
  return withApi(new Command('drain'))
    .description(WHAT[kind])
    .argument(`<${kind}>`, 'its name')
    .option('--reason <text>', 'reason, shown to your team')
    .option('--force', 'even if too few would be left for a quorum')
    .action(async (name: string, _own: unknown, command: Command) => {
      const options = command.optsWithGlobals<DrainOptions>();
      const { reason, force } = options;
      const api = await connectToChange(options, context);
      await api.put(drainPath(kind, name), DrainResource, { reason, force });
      const back = `When the work is done: trustmonitor ${kind}s undrain ${name}`;
      if (kind === 'agent' && !(await isConfirmed(api, name))) {
        context.terminal.say(
          `${name} has not confirmed the drain. If it is disconnected, it will take no jobs ` +
            `on reconnecting. If its version does not support drains, stop it. ${back}`,
        );
        context.exitCode = EXIT.failed;
      } else context.terminal.say(`${name} is drained. ${back}`);
    });
}

export function undrainCommand(context: Context, kind: DrainKind): Command {
  return withApi(new Command('undrain'))
    .description(kind === 'region' ? 'let a region vote again' : 'let an agent take jobs again')
    .argument(`<${kind}>`, 'its name')
    .action(async (name: string, _own: unknown, command: Command) => {
      const api = await connectApi(command.optsWithGlobals<ApiOptions>(), context.settings);
      await api.delete(drainPath(kind, name));
      context.terminal.say(`${name} is no longer drained.`);
    });
}

async function isConfirmed(api: ApiClient, name: string): Promise<boolean> {
  const untilMs = performance.now() + CONFIRMED_WITHIN_MS;
  for (;;) {
    const agent = (await api.agents()).find((one) => one.agent === name);
    if (agent?.drain?.confirmed === true) return true;
    // A disconnected agent cannot confirm.
    if (agent?.state !== 'alive' || performance.now() > untilMs) return false;
    await sleep(POLL_MS);
  }
}
