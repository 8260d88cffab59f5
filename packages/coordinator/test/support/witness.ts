/** Runs the real witness on a scripted agent's connection, if the network has a log. It ends with that connection. */
import { mkdtemp } from 'node:fs/promises';
import { join } from 'node:path';
import type { Logger } from 'pino';
import type { HandAgent } from './hand-agent.ts';
import { NETWORK, type NetworkKeys } from './keys.ts';

export async function witnessLog(
  { bus, keys: { agent } }: HandAgent,
  keys: NetworkKeys,
  log: Logger,
): Promise<void> {
  const signer = keys.log?.witnesses.get(agent);
  if (keys.log === null || signer === undefined) return;
  const { startWitness } = await import('../../../agent/src/witness/start.ts');
  await startWitness({
    network: NETWORK,
    agent,
    dataDirectory: await mkdtemp(join(keys.folder, agent)),
    witnessAddress: null,
    bus,
    signer,
    logKey: keys.log.key,
    now: () => Date.now(),
    log,
  });
  await bus.flush();
}
