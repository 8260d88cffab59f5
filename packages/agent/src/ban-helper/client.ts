/** The agent's side of the ban helper's socket. */
import { request } from 'node:http';
import { BLOCKS_PATH, METHOD_HEADER, type Block } from './protocol.ts';

const TIMEOUT_MS = 40_000;

export interface HelperAnswer {
  /** Null if the helper applied the list, or else the reason, which names no client. */
  readonly error: string | null;
  /** Null from a helper before 0.7.0. */
  readonly method: string | null;
}

export function sendBlocks(socketPath: string, blocks: readonly Block[]): Promise<HelperAnswer> {
  return new Promise((resolve) => {
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    request({ socketPath, method: 'PUT', path: BLOCKS_PATH, agent: false, signal }, (response) => {
      response.resume();
      const isApplied = response.statusCode === 204;
      resolve({
        error: isApplied ? null : 'the ban helper could not apply the list; see its log',
        method: response.headers[METHOD_HEADER]?.toString() ?? null,
      });
    })
      .on('error', ({ code = 'no answer' }: NodeJS.ErrnoException) =>
        resolve({
          error: `cannot reach the ban helper (${code}); check that "trustmonitor bans helper" is running`,
          method: null,
        }),
      )
      .end(JSON.stringify(blocks));
  });
}
