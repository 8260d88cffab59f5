/** A running network whose database a test can cut off. Call it at the top of a file. */
import { until } from '@trustmonitor/testkit/until';
import { afterAll } from 'vitest';
import { SELF_CHECK_TIMES } from '../../src/notifying/self-monitoring/self-check/self-check.ts';
import { listJobs } from '../../src/platform/runtime/background-job.ts';
import { testNetwork } from './network.ts';
import { startPostgresProxy, type PostgresProxy } from './postgres-proxy.ts';
import { startReceiver } from './receiver.ts';

export async function startCuttableNetwork() {
  let proxy!: PostgresProxy;
  const network = await testNetwork(undefined, {
    databaseUrl: async (url) => (proxy = await startPostgresProxy(url)).url,
    movesClock: true,
  });
  const receiver = await startReceiver();
  const beat = () =>
    Promise.allSettled(network.agents.map((agent) => agent.beat({ unrecorded: [] })));
  const beating = setInterval(() => void beat(), 2_000);
  afterAll(async () => {
    clearInterval(beating);
    await network.close();
    await Promise.all([proxy.close(), receiver.close()]);
  });
  // The scripted agents do not answer the self-check, so it never leaves its start.
  const OPTIONS = { selfCheckTimes: { ...SELF_CHECK_TIMES, tickMs: 300, startMs: 3_600_000 } };
  const log = network.log();
  network.log = () => log;
  await network.start({}, OPTIONS);
  await beat();

  /** Waits for runs of the copying job that began after this call. */
  async function copied(): Promise<void> {
    await network.stored();
    for (let runs = 0; runs < 3; runs++) {
      const since = new Date().toISOString();
      await until('another copy', () =>
        listJobs(log).some(
          ({ name, lastSuccessAt }) =>
            name === 'copy-alerts-to-memory' && (lastSuccessAt ?? '') > since,
        ),
      );
    }
  }

  return { network, proxy, receiver, copied };
}
