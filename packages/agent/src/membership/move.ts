/**
 * Follows a server that was renamed. The new address is saved only once the broker there has
 * accepted this agent, so a name that does not resolve yet, or a mistyped one, locks nobody out.
 */
import { connectBus, type BusOptions } from '@trustmonitor/bus';
import { gatewayUrlOf, hostsOf, isGatewayUrl, type ServerMove } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import type { AgentConfig } from '../config.ts';
import { messageOf } from '../errors.ts';
import { readJoined } from '../joined.ts';
import { changeAddress } from './earlier-addresses.ts';

const RETRY_MS = 60_000;

interface MoveOptions {
  readonly config: Pick<AgentConfig, 'dataDirectory' | 'natsUrl' | 'apiUrl'>;
  readonly login: Omit<BusOptions, 'url'>;
  /** The new address takes effect with the next start. */
  readonly onMoved: () => void;
  readonly log: Logger;
}

/** Returns the function to call with each announcement. */
export function followMoves(options: MoveOptions): (move: ServerMove) => void {
  let nextAt = 0;
  return (move) => {
    if (performance.now() < nextAt) return;
    nextAt = performance.now() + RETRY_MS;
    follow(move, options).catch((error: unknown) => {
      const fields = { broker: move.natsUrl, reason: messageOf(error) };
      options.log.warn(fields, 'the server has a new address, which cannot be used yet');
    });
  };
}

async function follow(move: ServerMove, { config, login, onMoved, log }: MoveOptions) {
  const isFormer = (url: string | null) =>
    hostsOf(url ?? '').some((one) => move.from.includes(one));
  if (!isFormer(config.natsUrl) && !isFormer(config.apiUrl)) return;
  const joined = await readJoined(config.dataDirectory);
  if (joined === null || !(isFormer(joined.natsUrl) || isFormer(joined.apiUrl))) {
    throw new Error('TM_NATS_URL or TM_API_URL in this agent’s settings names the old one');
  }
  // An agent that took the gateway may be unable to reach the advertised port.
  const broker = isGatewayUrl(joined.natsUrl) ? gatewayUrlOf(move.apiUrl) : move.natsUrl;
  const natsUrl = isFormer(joined.natsUrl) ? broker : joined.natsUrl;
  const apiUrl = isFormer(joined.apiUrl) ? move.apiUrl : joined.apiUrl;
  if (natsUrl === joined.natsUrl && apiUrl === joined.apiUrl) return;
  await (await connectBus({ ...login, url: broker }, 0)).close();
  await changeAddress(config.dataDirectory, joined, { natsUrl, apiUrl });
  log.info({ broker: natsUrl, api: apiUrl }, 'the server has a new address');
  onMoved();
}
