/**
 * The network that end-to-end tests share: a coordinator and an agent in each of three regions.
 * Each test uses unique names for its monitors, channels and targets. Tests that stop processes,
 * drain regions or change routing must start a separate network (network.ts).
 */
import { afterAll, inject, onTestFailed } from 'vitest';
import { ApiClient } from './api-client.ts';
import type { Network } from './launch.ts';

export interface SharedAddress {
  readonly url: string;
  readonly token: string;
  readonly rootFile: string;
  readonly adminTokenFile: string;
  readonly databaseUrl: string;
}

declare module 'vitest' {
  interface ProvidedContext {
    /** A URL that starts the network on the first request and returns its address. */
    sharedNetwork: string;
  }
}

export interface SharedNetwork extends Pick<
  Network,
  'api' | 'rootFile' | 'adminTokenFile' | 'databaseUrl'
> {
  /** Prints the process logs if the running test fails. */
  showLogsOnFailure(): void;
}

/** Call it at the top of a test file; the first caller waits for its start. */
export async function sharedNetwork(): Promise<SharedNetwork> {
  const host = inject('sharedNetwork');
  afterAll(async () => {
    await fetch(`${host}/done`);
  });
  const response = await fetch(host);
  if (!response.ok) throw new Error(`the shared network: ${await response.text()}`);
  const { url, token, ...files } = (await response.json()) as SharedAddress;
  return {
    ...files,
    api: new ApiClient(url, token),
    showLogsOnFailure: () =>
      onTestFailed(async () => {
        process.stderr.write(await (await fetch(`${host}/logs`)).text());
      }),
  };
}
