/** The origin of a network's log. Witnesses identify a log by this name alone. */
import { decodeUtf8, digestOf, parsePolicy, payloadOf } from '@trustmonitor/evidence';
import { KeyRing, logOrigin, parserOf, PAYLOAD_TYPES } from '@trustmonitor/protocol';
import { readEnvelopes } from './key-ring-file.ts';
import type { StackPaths } from './paths.ts';

const ringParser = parserOf(KeyRing, 'keyring.invalid');

/** A log keeps the name that its key ring has. A new one gets part of its key's digest, so no two share a name. */
export async function originOf(
  paths: StackPaths,
  network: string,
  logKey: Uint8Array,
): Promise<string> {
  const newest = (await readEnvelopes(paths)).at(-1);
  const ring =
    newest &&
    ringParser.parseJson(decodeUtf8(payloadOf(newest, PAYLOAD_TYPES.keyring)), paths.keyringFile);
  const [log] = parsePolicy(ring?.policy.witness ?? 'quorum none').logs;
  return log?.name ?? `${logOrigin(network)}/${digestOf(logKey).slice(0, 12)}`;
}
