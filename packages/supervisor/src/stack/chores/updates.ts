/** The chores that fetch security updates for the servers in our cache. */
import type { Context } from '@trustmonitor/cli-base/context';
import { updateNatsServer, updatePostgres } from '@trustmonitor/servers';

export function updateChores({ settings, terminal }: Context) {
  const searchIn = (cacheDir: string) => ({
    cacheDir,
    env: settings.environment,
    log: (line: string) => terminal.say(line),
  });
  return {
    updateNatsServer: (program: string, cacheDir: string) =>
      updateNatsServer(program, searchIn(cacheDir)),
    updatePostgres: (dataDirectory: string, cacheDir: string) =>
      updatePostgres(dataDirectory, searchIn(cacheDir)),
  };
}
