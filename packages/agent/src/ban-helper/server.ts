/** The ban helper: takes lists from one agent, applies them in order, and expires them if the agent is gone. */
import { once } from 'node:events';
import { chmod, lstat, mkdir, rm } from 'node:fs/promises';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import { connect } from 'node:net';
import { dirname } from 'node:path';
import { text } from 'node:stream/consumers';
import { TrustMonitorError, isTrustMonitorError } from '@trustmonitor/protocol';
import { messageOf } from '../errors.ts';
import { closeServer } from '../http-server.ts';
import { BLOCKS_PATH, METHOD_HEADER, parseBlocks, type Block, type Blocker } from './protocol.ts';

export interface BanHelperOptions {
  readonly socket: string;
  readonly blocker: Blocker;
  readonly onError: (message: string) => void;
}

const MAX_BODY_BYTES = 1_000_000;
const OWNER_AND_GROUP = 0o660;
/** An agent sends its list more often than this. */
const REAPPLY_S = 30;

/** Throws `config.invalid` if it cannot listen. Blocks stay in effect after `stop`. */
export async function startBanHelper({
  socket,
  blocker,
  onError,
}: BanHelperOptions): Promise<{ stop(): Promise<void> }> {
  let queue = Promise.resolve();
  let timer: NodeJS.Timeout | undefined;
  const report = (error: unknown): void => onError(messageOf(error));

  function apply(blocks: readonly Block[]): Promise<void> {
    const waitS = Math.min(REAPPLY_S, ...blocks.map(({ seconds }) => seconds ?? Infinity));
    clearTimeout(timer);
    timer = setTimeout(() => void apply(after(blocks, waitS)).catch(report), waitS * 1_000).unref();
    const applied = queue.then(() => blocker(blocks));
    queue = applied.catch(() => undefined);
    return applied;
  }

  async function handle(request: IncomingMessage): Promise<number> {
    if (request.method !== 'PUT' || request.url !== BLOCKS_PATH) return 404;
    if (!(Number(request.headers['content-length']) <= MAX_BODY_BYTES)) return 413;
    try {
      await apply(parseBlocks(await text(request)));
      return 204;
    } catch (error) {
      report(error);
      return isTrustMonitorError(error) ? 400 : 500;
    }
  }

  const headers = blocker.method === undefined ? {} : { [METHOD_HEADER]: blocker.method };
  const server = createServer((request, response) => {
    void handle(request).then((status) => response.writeHead(status, headers).end());
  });
  await listen(server, socket);
  return {
    async stop() {
      await closeServer(server);
      clearTimeout(timer);
      await queue;
    },
  };
}

function after(blocks: readonly Block[], elapsedS: number): Block[] {
  return blocks
    .map(({ client, seconds }) => ({
      client,
      seconds: seconds === null ? null : seconds - elapsedS,
    }))
    .filter(({ seconds }) => seconds === null || seconds > 0);
}

async function listen(server: Server, socket: string): Promise<void> {
  try {
    await mkdir(dirname(socket), { recursive: true, mode: 0o750 });
    if (await isStale(socket)) await rm(socket);
    await once(server.listen(socket), 'listening');
    await chmod(socket, OWNER_AND_GROUP);
  } catch (cause) {
    server.close();
    throw new TrustMonitorError('config.invalid', `cannot listen on ${socket}: ${String(cause)}`, {
      where: '--socket',
      hint: 'Use a folder that is writable, and a socket that no other helper uses.',
      cause,
    });
  }
}

/** Whether it was left by a helper that was killed. */
async function isStale(socket: string): Promise<boolean> {
  if ((await lstat(socket).catch(() => null))?.isSocket() !== true) return false;
  const connection = connect(socket);
  return once(connection, 'connect')
    .then(
      () => false,
      () => true,
    )
    .finally(() => connection.destroy());
}
