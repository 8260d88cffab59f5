/** For the commands that follow `docker run -d`, which returns before the stack is ready. */
import type { Context } from './context.ts';
import { isStackStarting } from './data-folder/starting.ts';
import { until } from './until.ts';
import { localPaths, type ApiOptions } from './api/locate.ts';

/** A first start creates a database, which takes minutes on a slow disk. */
const START_LIMIT_MS = 300_000;

export async function waitForStart(
  options: ApiOptions,
  { settings, terminal }: Context,
): Promise<void> {
  if ((options.url ?? settings.apiUrl) !== null) return;
  const isStarting = () => isStackStarting(localPaths(options, settings), settings);
  if (!(await isStarting())) return;
  terminal.say('Waiting for TrustMonitor to start…');
  await until(async () => ((await isStarting()) ? null : true), { withinMs: START_LIMIT_MS });
}
