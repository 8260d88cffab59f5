/** Connects the witness to the bus and, if configured, to HTTP. */
import { join } from 'node:path';
import { onSeen, onWitnessRequest, sendWitnessReply, type Bus } from '@trustmonitor/bus';
import { noteKeyOf, type NoteKey, type Signer } from '@trustmonitor/evidence';
import { witnessName } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import { limitLog } from '../log-limit.ts';
import type { AgentConfig } from '../config.ts';
import { tailHandler } from './tail-requests.ts';
import { Tail } from './tail.ts';
import { serveWitness } from './http.ts';
import { MEMORY_FILE, readMemory } from './memory.ts';
import { Seen } from './seen.ts';
import { Witness } from './witness.ts';

interface WitnessDeps extends Pick<
  AgentConfig,
  'network' | 'agent' | 'dataDirectory' | 'witnessAddress'
> {
  readonly bus: Bus;
  readonly signer: Signer;
  readonly logKey: NoteKey;
  readonly now: () => number;
  readonly log: Logger;
}

export interface RunningWitness {
  readonly witness: Witness;
  readonly seen: Seen;
  stop(): Promise<void>;
}

/** Throws `message.malformed` for a damaged state file, or `port.taken`. */
export async function startWitness(deps: WitnessDeps): Promise<RunningWitness> {
  const { bus, network, agent, signer, logKey, witnessAddress, now, log } = deps;
  const name = witnessName(network, agent);
  const file = join(deps.dataDirectory, MEMORY_FILE);
  const memory = await readMemory(file);
  const tail = await Tail.open(deps.dataDirectory);
  const onCosigning = (nowMs: number, isFirst: boolean) => tail.noteCosigned(nowMs, isFirst);
  const isRestored = () => tail.restored !== null;
  const own = { agent, name, signer, logKey, memory, file, now, log };
  const witness = new Witness({ ...own, onCosigning, isRestored });
  const http = witnessAddress === null ? null : await serveWitness(witness, witnessAddress, log);
  const ownKey = noteKeyOf(name, 'cosignature', signer.publicKey);
  const seen = new Seen(logKey, ownKey);
  const limited = limitLog(log);
  const onMalformed = (subject: string, error: Error): void =>
    limited('malformed', { subject, reason: error.message }, 'malformed message to the witness');
  const requests = onWitnessRequest(
    bus,
    agent,
    async (request) => sendWitnessReply(bus, await witness.answer(request)),
    onMalformed,
    tailHandler({ ...deps, witness, tail, seen, ownKey }),
  );
  const notices = onSeen(bus, ({ note }) => void seen.take(note), onMalformed);
  return {
    witness,
    seen,
    async stop() {
      requests.unsubscribe();
      notices.unsubscribe();
      await http?.close();
    },
  };
}
