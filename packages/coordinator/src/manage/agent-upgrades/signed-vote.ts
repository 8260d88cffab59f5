/** Shows that an upgraded agent can probe and sign. It gets the self-check's job, because its region may have no monitor that is due. */
import { randomBytes } from 'node:crypto';
import { onBatch, sendJob, type Bus } from '@trustmonitor/bus';
import { fnv1a, makeUuid7, SHARD_COUNT } from '@trustmonitor/protocol';
import type { KeyRings } from '../../core/keys/keyrings.ts';
import { verifyBatch } from '../../core/votes/verify-batch.ts';
import {
  createStagedJob,
  isStagedVote,
  STAGED_MONITOR,
} from '../../notifying/self-monitoring/self-check/staged-outage.ts';
import type { Clock } from '../../platform/runtime/clock.ts';
import type { SeenAgent } from './upgrade.ts';

/** The job's timeout, and a second for its result to come back. */
const WAIT_MS = STAGED_MONITOR.check.timeoutMs + 1_000;

interface Deps {
  readonly bus: Bus;
  readonly keyRings: Pick<KeyRings, 'ring'>;
  readonly clock: Clock;
}

export async function askForSignedVote(
  { agent, region }: SeenAgent,
  { bus, keyRings, clock }: Deps,
  signal: AbortSignal,
): Promise<boolean> {
  const round = makeUuid7(clock(), randomBytes(10));
  const shard = fnv1a(round) % SHARD_COUNT;
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const batches = onBatch(bus, shard, (sender, message) => {
    if (sender !== agent) return;
    const batch = verifyBatch({ agent, message, shard, arrivedAtMs: clock() }, keyRings.ring);
    const leaves = batch.accepted ? batch.opened.leaves : [];
    const vote = leaves.find(({ result }) => result.round === round && result.final);
    if (vote !== undefined) resolve(isStagedVote(vote.result));
  });
  const giveUp = (): void => resolve(false);
  using _timer = setTimeout(giveUp, WAIT_MS);
  signal.addEventListener('abort', giveUp);
  try {
    const job = createStagedJob({ network: keyRings.ring.network, shard, round, region }, clock());
    return sendJob(bus, job, agent) && (await promise);
  } finally {
    signal.removeEventListener('abort', giveUp);
    batches.unsubscribe();
  }
}
