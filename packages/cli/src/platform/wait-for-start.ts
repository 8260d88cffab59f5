/** For the commands that follow `docker run -d`, which returns before the stack is ready. */
import type { Context } from '@trustmonitor/cli-base/context';
import { isStackStarting, stackIdleClock } from '@trustmonitor/cli-base/data-folder/starting';
import { until } from '@trustmonitor/cli-base/until';
import { localPaths, type ApiOptions } from '@trustmonitor/cli-base/api/locate';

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
