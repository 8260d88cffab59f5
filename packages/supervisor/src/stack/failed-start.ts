/** Notifies the channels of a start that fails: no coordinator runs that could. The next one sends the recovery. */
import { existsSync } from 'node:fs';
import type { Context } from '@trustmonitor/cli-base/context';
import { lockFolder } from '@trustmonitor/cli-base/data-folder/lock';
import type { StackPaths } from '@trustmonitor/cli-base/data-folder/paths';
import { isTrustMonitorError } from '@trustmonitor/protocol';
import { notifyChannels } from './coordinator-watch.ts';
import { DEFAULT_HTTP_ADDRESS } from './http-address.ts';

/** Rethrows what `run` throws. However often a service manager repeats the start, each channel is notified once. */
export async function notifyIfFailing(
  paths: StackPaths,
  context: Context,
  run: () => Promise<void>,
): Promise<void> {
  try {
    await run();
  } catch (error) {
    const { settings, terminal } = context;
    // A container's terminal may have nobody in front of it.
    const isSeen = terminal.stdoutIsTerminal && !settings.isInContainer;
    if (!isSeen && existsSync(paths.channelsFile)) {
      await notify(error, paths, context).catch((why: unknown) => {
        if (!isTrustMonitorError(why, 'stack.running'))
          terminal.say(`The channels cannot be notified of the failed start: ${String(why)}`);
      });
    }
    throw error;
  }
}

async function notify(error: unknown, paths: StackPaths, context: Context): Promise<void> {
  const { settings, terminal } = context;
  // A second start beside a running server fails too, and is no outage.
  const unlock = await lockFolder(paths);
  // Only the code: a message may quote a setting or a log, and so a secret.
  const code = isTrustMonitorError(error) ? error.code : 'internal';
  const { notified, failed } = await notifyChannels(
    {
      apiUrl: settings.publicUrl ?? `http://${DEFAULT_HTTP_ADDRESS}`,
      sinceMs: Date.now(),
      failures: [`the server fails to start (${code})`],
    },
    { paths, settings, signal: new AbortController().signal },
  ).finally(unlock);
  if (notified.length > 0) terminal.say(`Notified of the failed start: ${notified.join(', ')}.`);
  for (const line of failed) terminal.say(`Not notified of the failed start: ${line}`);
}
