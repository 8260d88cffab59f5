/** The log leaf hash of one of this agent's batches. */
import { decodeUtf8, encodeHex, leafHash, logLeafOf } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import { Envelope, parserOf } from '@trustmonitor/protocol';

const parser = parserOf(Envelope, 'internal');
const LINE_BREAK = 0x0a;

/** In hex. `message` is a sealed batch, whose first line is the envelope. */
export function logLeafHashOf(message: Uint8Array, voteKey: Uint8Array): string {
  const head = decodeUtf8(message.subarray(0, message.indexOf(LINE_BREAK)));
  const leaf = logLeafOf(parser.parseJson(head, 'our own batch'), [voteKey], nodeVerifier.sha256);
  return encodeHex(leafHash(leaf, nodeVerifier.sha256));
}
