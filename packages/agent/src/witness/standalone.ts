/** A standalone HTTP witness for third-party logs, with one key and a state file per log. */
import { cosignerKeyOf, fitsMlDsa, formatVkey, type NoteKey } from '@trustmonitor/evidence';
import { loadOrCreateCosigner, type WitnessAlgorithm } from '@trustmonitor/evidence/node';
import { TrustMonitorError, type WitnessReply } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { HttpAddress } from '../http-server.ts';
import { serveWitness } from './http.ts';
import { readMemory } from './memory.ts';
import { Witness, checkpointIn } from './witness.ts';

export interface StandaloneOptions {
  /** Holds the key and the state files. */
  readonly dataDirectory: string;
  /** The name of its key, such as `witness.example/1`. */
  readonly name: string;
  /** Default: that of the existing key, or Ed25519. */
  readonly algorithm?: WitnessAlgorithm | undefined;
  readonly logs: readonly NoteKey[];
  readonly address: HttpAddress;
  readonly log: Logger;
}

export interface StandaloneWitness {
  readonly url: string;
  /** The verifier key, for the logs' key rings. */
  readonly vkey: string;
  close(): Promise<void>;
}

/** Throws `config.invalid`, `message.malformed` for a damaged state file, or `port.taken`. */
export async function startStandaloneWitness(
  options: StandaloneOptions,
): Promise<StandaloneWitness> {
  const { dataDirectory, name, logs, address, log } = options;
  requireDistinct(logs);
  await mkdir(dataDirectory, { recursive: true, mode: 0o700 });
  const signer = loadOrCreateCosigner(join(dataDirectory, 'witness.key'), options.algorithm);
  const key = cosignerKeyOf(name, signer);
  if (key.type === 'ml-dsa-44') requireShortNames([key, ...logs]);
  const byOrigin = new Map<string, Witness>();
  for (const logKey of logs) {
    // Named by key id, so that a new log with an old name gets fresh state.
    const file = join(dataDirectory, `log-${logKey.keyId}.json`);
    const memory = await readMemory(file);
    const common = { agent: 'witness', name, signer, now: () => Date.now(), log };
    byOrigin.set(logKey.name, new Witness({ ...common, logKey, memory, file }));
  }
  const decide: Witness['decide'] = (request) => {
    const origin = checkpointIn(request.note)?.origin ?? null;
    const witness = byOrigin.get(origin ?? '');
    return witness?.decide(request) ?? Promise.resolve(unknownLog(origin));
  };
  const server = await serveWitness({ decide }, address, log);
  return { ...server, vkey: formatVkey(key) };
}

/** A cosignature for one log must not be valid for another with the same name. */
function requireDistinct(logs: readonly NoteKey[]): void {
  const names = logs.map(({ name }) => name);
  const twice = names.find((name, i) => names.indexOf(name) !== i);
  if (twice === undefined) return;
  throw new TrustMonitorError('config.invalid', `two logs are named ${twice}`, {
    where: '--log',
    hint: 'Run a second witness for one of them, with another name and folder.',
  });
}

function requireShortNames(keys: readonly NoteKey[]): void {
  const long = keys.find(({ name }) => !fitsMlDsa(name));
  if (long === undefined) return;
  throw new TrustMonitorError('config.invalid', `the name ${long.name} is too long for ML-DSA`, {
    hint: 'Use a name of at most 255 bytes, or an Ed25519 witness.',
  });
}

const unknownLog = (origin: string | null): WitnessReply => ({
  v: 1,
  agent: 'witness',
  checkpoint: 0,
  status: origin === null ? 400 : 404,
  size: 0,
  line: null,
  reason: origin === null ? 'the request has no checkpoint' : 'this log is not known here',
  missing: [],
});
