/** `icmp`: echo requests to the first of a host's addresses that replies. */
import type { IcmpCheck } from '@trustmonitor/protocol';
import { attempt } from '../attempt.ts';
import { toProbeFailure } from '../failure.ts';
import { type Echoes, ping } from '../net/ping.ts';
import { Race } from '../net/race.ts';
import { resolveTarget } from '../net/resolve.ts';
import type { Probe } from '../probe.ts';
import type { Run } from '../run.ts';

/** Delay before also trying the next address; a live host has replied by then. */
const NEXT_ADDRESS_MS = 2_000;

export const probeIcmp: Probe<IcmpCheck> = (check, context) =>
  attempt(check, context, async (run) => record(run, await echoesFrom(run, check)), 'ping');

export async function echoesFrom(run: Run, { host, icmp }: IcmpCheck): Promise<Echoes> {
  const { count, ipFamily } = icmp;
  const addresses = await resolveTarget(run, host, ipFamily);
  const startedAt = performance.now();
  const race = new Race<string, Echoes>(run, {
    ...addresses,
    stage: 'connect',
    delayMs: NEXT_ADDRESS_MS,
    begin(address, done, fail) {
      run.tries(address);
      const controller = new AbortController();
      const options = { count, withinMs: run.remainingMs(), signal: controller.signal };
      ping(address, options).then(done, (error: unknown) => fail(toProbeFailure(error)));
      return () => controller.abort();
    },
  });
  const echoes = await race.start();
  if (race.winner !== null) run.tries(race.winner);
  run.mark('processingUs', startedAt);
  return echoes;
}

function record(run: Run, { sent, received, timesUs }: Echoes): void {
  run.answer.lossPercent = Math.round(((sent - received) / sent) * 100);
  run.seen.icmp = {
    sent,
    received,
    minUs: Math.min(...timesUs),
    meanUs: Math.round(timesUs.reduce((sum, time) => sum + time, 0) / timesUs.length),
    maxUs: Math.max(...timesUs),
  };
}
