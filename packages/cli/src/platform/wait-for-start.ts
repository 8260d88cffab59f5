/** For the commands that follow `docker run -d`, which returns before the stack is ready. */
import type { Context } from './context.ts';
import { isStackStarting, stackIdleClock } from './data-folder/starting.ts';
import { until } from './until.ts';
import { localPaths, type ApiOptions } from './api/locate.ts';

const START_LIMIT_MS = 300_000;

export async function waitForStart(
  options: ApiOptions,
  { settings, terminal }: Context,
): Promise<void> {
  if ((options.url ?? settings.apiUrl) !== null) return;
  const paths = localPaths(options, settings);
  const isStarting = () => isStackStarting(paths, settings);
  if (!(await isStarting())) return;
  terminal.say('Waiting for TrustMonitor to start…');
  await until(async () => ((await isStarting()) ? null : true), {
    withinMs: START_LIMIT_MS,
    clock: stackIdleClock(paths),
  });
}
