/** Remote write: each coordinator sends the probe metrics of its monitors, and one of them the rollups. */
import type { Logger } from 'pino';
import type { LeaderTask } from '../../../platform/leases/leader-tasks.ts';
import type { Clock } from '../../../platform/runtime/clock.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import type { Family } from '../exposition.ts';
import { Receiver, type RemoteWriteSettings } from './receiver.ts';
import { sendRollups } from './rollups.ts';
import { backgroundJob, type PlainJob } from '../../../platform/runtime/background-job.ts';

export interface RemoteWriteDeps {
  readonly database: Queryable;
  readonly clock: Clock;
  readonly log: Logger;
}

export interface RemoteWrite {
  readonly leaderTasks: readonly LeaderTask[];
  /** Metrics of remote write itself. */
  families(): Family[];
  start(probes: () => Iterable<Family>, closing: AsyncDisposableStack): void;
}

/** Does nothing without settings. */
export function openRemoteWrite(
  {
    remoteWrite,
    network,
  }: { readonly remoteWrite: RemoteWriteSettings | null; readonly network: string },
  { database, clock, log }: RemoteWriteDeps,
): RemoteWrite {
  if (remoteWrite === null) return { leaderTasks: [], families: () => [], start: () => undefined };
  const receiver = new Receiver(remoteWrite, network, log);
  const { intervalMs: everyMs } = remoteWrite;
  const failure = 'remote write to TM_REMOTE_WRITE_URL failed';
  const repeated = (name: string, send: (signal: AbortSignal) => Promise<void>): PlainJob => {
    const plan = { name, failure, everyMs, firstInMs: everyMs };
    const job: PlainJob = backgroundJob(log, plan, () => send(job.stopSignal));
    return job;
  };
  return {
    leaderTasks: [
      repeated('write-rollups', (signal) => sendRollups(database, receiver, clock(), signal)),
    ],
    families: () => [receiver.family],
    start(probes, closing) {
      const sending = repeated('write-probes', (signal) =>
        receiver.send(probes(), clock(), signal),
      );
      sending.start();
      closing.defer(() => sending.stop());
    },
  };
}
