/** The agent's side of the ban helper's socket. */
import { request } from 'node:http';
import { BLOCKS_PATH, type Block } from './protocol.ts';

const TIMEOUT_MS = 40_000;

/** Resolves to null if the list is in effect, or else to the reason, which names no client. */
export function sendBlocks(socketPath: string, blocks: readonly Block[]): Promise<string | null> {
  return new Promise((resolve) => {
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    request({ socketPath, method: 'PUT', path: BLOCKS_PATH, agent: false, signal }, (response) => {
      response.resume();
      resolve(
        response.statusCode === 204 ? null : 'the ban helper could not apply the list; see its log',
      );
    })
      .on('error', ({ code = 'no answer' }: NodeJS.ErrnoException) =>
        resolve(
          `cannot reach the ban helper (${code}); check that "trustmonitor bans helper" is running`,
        ),
      )
      .end(JSON.stringify(blocks));
  });
}
