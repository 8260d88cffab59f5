/** Runs a network's job of monthly reports at a later time, because its clock cannot be moved by a month. */
import { loadOrCreateSigner } from '@trustmonitor/evidence/node';
import { vi } from 'vitest';
import { loadKeyRings } from '../../src/core/keys/keyrings.ts';
import { openSecretBox } from '../../src/platform/runtime/secret-box.ts';
import { openDatabase } from '../../src/platform/store/database.ts';
import { MonthlyReporter } from '../../src/publishing/sla/reporter.ts';
import type { testNetwork } from './network.ts';
import { runWithMail } from './mail-queue.ts';

export async function runReporterAt(
  network: Awaited<ReturnType<typeof testNetwork>>,
  nowMs: number,
): Promise<void> {
  const { config } = network;
  const database = await openDatabase({ url: config.databaseUrl });
  // In its first minute, a process waits for agents to reconnect.
  const uptime = vi.spyOn(process, 'uptime').mockReturnValue(3_600);
  try {
    await runWithMail(MonthlyReporter, {
      database,
      keyRings: await loadKeyRings(database, config, config.network),
      secretBox: await openSecretBox(config.secretKeyFile),
      reportKey: { inForce: () => loadOrCreateSigner(config.reportKeyFile) },
      network: config.network,
      apiUrl: network.api.url,
      isLogged: config.logKeyFile !== null,
      // No round has expired, and no day has been rolled up.
      retention: { ...config.retention, rawDays: 60 },
      clock: () => nowMs,
      settled: () => nowMs,
      log: network.log(),
    });
  } finally {
    uptime.mockRestore();
    await database.close();
  }
}
