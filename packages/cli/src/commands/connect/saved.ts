/** What the commands for saved logins share. */
import { isTrustMonitorError, LOGIN_PREFIX } from '@trustmonitor/protocol';
import { ApiClient } from '@trustmonitor/cli-base/api/client';
import type { Login } from '@trustmonitor/cli-base/api/logins';
import type { Context } from '@trustmonitor/cli-base/context';

/** False for an API token, which others may use too. */
export async function endSession({ url, token }: Login): Promise<boolean> {
  if (!token.startsWith(LOGIN_PREFIX)) return false;
  await new ApiClient({ url: new URL(url), token })
    .delete('/v1/session')
    .catch((error: unknown) => {
      if (!isTrustMonitorError(error, 'auth.refused')) throw error;
    });
  return true;
}

/** Says so if commands here would not use the current context. */
export function mentionPrecedence(name: string, { settings, terminal }: Context): void {
  const { apiUrl, apiToken, tokenFile, hasDataFolder, dataDirectory } = settings;
  const [first] = [
    apiUrl !== null && 'TM_URL',
    hasDataFolder && `the data folder ${dataDirectory}`,
    apiToken !== null && 'TM_TOKEN',
    tokenFile !== null && 'TM_TOKEN_FILE',
  ].filter((one) => one !== false);
  if (first !== undefined)
    terminal.say(`Here, ${first} comes first: add --context ${name} to a command to use this one.`);
}
