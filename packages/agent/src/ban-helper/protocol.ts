/**
 * The ban helper's API: `PUT /blocks` on a Unix socket, with the whole list. The helper is more
 * privileged than the agent, so it validates every entry and accepts no ports, paths or commands.
 */
import { isIP } from 'node:net';
import { clientName, networkName } from '@trustmonitor/alerting';
import { Nullable, Strict, TrustMonitorError, parserOf } from '@trustmonitor/protocol';
import Type, { type Static } from 'typebox';
import { PRIVATE_RANGES, overlaps, rangeOf } from '../address-ranges.ts';

export const BAN_HELPER_SOCKET = '/run/trustmonitor-bans/helper.sock';
export const BLOCKS_PATH = '/blocks';
export const MAX_BLOCKS = 5_000;

const Block = Strict({
  /** An IPv4 address or /24, or an IPv6 /64 or /48. */
  client: Type.String({ maxLength: 64 }),
  /** Time left; null: permanent. */
  seconds: Nullable(Type.Integer({ minimum: 1, maximum: 31_536_000 })),
});
export type Block = Static<typeof Block>;

/** The header of the answer that says how the helper blocks: `nftables`, or the format of its deny list. */
export const METHOD_HEADER = 'x-block-method';

export interface Blocker {
  /** Replaces the block list. Rejects if that did not take effect. */
  (blocks: readonly Block[]): Promise<void>;
  readonly method?: string;
}

const parser = parserOf(Type.Array(Block, { maxItems: MAX_BLOCKS }));

/** Each client once, with its longest time. Throws `input.malformed` or `input.invalid`. */
export function parseBlocks(text: string): Block[] {
  const longest = new Map<string, Block>();
  for (const [index, block] of parser.parseJson(text, 'the list').entries()) {
    if (!isBlockable(block.client)) {
      throw new TrustMonitorError(
        'input.invalid',
        `entry ${index + 1} is not a public IPv4 address, /24, /64 or /48`,
      );
    }
    const known = longest.get(block.client) ?? block;
    if ((block.seconds ?? Infinity) >= (known.seconds ?? Infinity))
      longest.set(block.client, block);
  }
  return [...longest.values()];
}

function isBlockable(client: string): boolean {
  const [address = ''] = client.split('/');
  const range = rangeOf(client);
  if (isIP(address) === 0 || range === null || overlaps(range, PRIVATE_RANGES)) return false;
  const name = clientName(address);
  return client === name || client === networkName(name);
}
