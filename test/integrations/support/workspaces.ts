/**
 * Each command of tofu starts the provider several times, and loading the program costs far more than its answers. So in
 * the gate, one process holds a file's providers, a new one for each start. The soak starts the program every time.
 */
import { until } from '@trustmonitor/testkit/until';
import { afterAll } from 'vitest';
import type { ApiClient } from '../../support/api-client.ts';
import { isLongRun } from '../../support/long-run.ts';
import { TestProcess } from '../../support/process.ts';
import { startWorkspace } from '../../support/tofu.ts';
import { PROVIDER_HOST } from './provider-host.ts';

/** Written by `terraform install`. */
const LAUNCHER = '.terraform.d/trustmonitor-provider';

const relayTo = (port: string) => `#!/usr/bin/env bash
exec 3<>/dev/tcp/127.0.0.1/${port}
printf '%s\\0' "$PLUGIN_CLIENT_CERT" >&3
exec cat <&3
`;

/** Call outside tests and hooks. Returns `startWorkspace` for this API. */
export async function hostProviders(api: ApiClient) {
  if (isLongRun) return (main: string) => startWorkspace(api, main);
  const env = { TM_URL: api.url, TM_TOKEN: api.token };
  const host = new TestProcess('providers', PROVIDER_HOST, env);
  afterAll(() => host.end('SIGTERM'));
  const findPort = () => /^port (\d+)\n/m.exec(host.log)?.[1];
  await until('the host of the providers', () => findPort() ?? !host.isRunning);
  const port = findPort();
  if (port === undefined) throw new Error(host.log);
  return async (main: string) => {
    const workspace = await startWorkspace(api, main);
    await workspace.write(LAUNCHER, relayTo(port));
    return workspace;
  };
}
