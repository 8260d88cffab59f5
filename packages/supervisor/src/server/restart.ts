/** Restarts the installed server and waits until it is ready. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import { pathsOf } from '@trustmonitor/cli-base/data-folder/paths';
import { readStackFile, removeStackFile } from '@trustmonitor/cli-base/data-folder/stack-file';
import { stackIdleClock } from '@trustmonitor/cli-base/data-folder/starting';
import { until } from '@trustmonitor/cli-base/until';
import type { Places } from '@trustmonitor/cli-base/data-folder/installed-server';
import type { Service } from './service/service.ts';
import { changeSettings } from './settings-file.ts';

/** Longer than the server's own startup timeouts. */
const LIMIT_MS = 300_000;

/** Returns the address of the API on this machine. Throws `api.unreachable` with the end of the log. */
export async function restartServer(service: Service, places: Places): Promise<string> {
  const paths = pathsOf(places.data);
  await changeSettings(places, {});
  await service.stop();
  // The server writes it when it is ready.
  await removeStackFile(paths);
  await service.start();
  const outcome = await until(
    async () =>
      (await until(() => readStackFile(paths), { withinMs: 500 })) ??
      ((await service.state()) === 'running' ? null : 'ended'),
    { withinMs: LIMIT_MS, clock: stackIdleClock(paths) },
  );
  if (outcome !== null && outcome !== 'ended') return outcome.apiUrl;
  const what =
    outcome === null ? 'is not ready, and has been idle for 5 minutes' : 'failed to start';
  const lines = (await service.lastLines()).map((line) => `\n    ${line}`).join('');
  throw new TrustMonitorError('api.unreachable', `the server ${what}:${lines}`, {
    where: places.settings,
    hint: `see \`${service.logCommand}\` and ${paths.logsFolder}`,
  });
}
