/** `icmp`: echo requests to the first of a host's addresses that replies. */
import type { IcmpCheck, Measurement } from '@trustmonitor/protocol';
import { attempt } from '../attempt.ts';
import { toProbeFailure } from '../failure.ts';
import { type Echoes, ping } from '../net/ping.ts';
import { Race } from '../net/race.ts';
import { resolveTarget } from '../net/resolve.ts';
import type { Probe } from '../probe.ts';
import type { Run } from '../run.ts';

/** Delay before also trying the next address; a live host has replied by then. */
const NEXT_ADDRESS_MS = 2_000;

export const probeIcmp: Probe<IcmpCheck> = async (check, context) => {
  const measurements: Measurement[] = [];
  const measure = async (run: Run) =>
    measurements.push(...record(run, await echoesFrom(run, check)));
  const seen = await attempt(check, context, measure, 'ping');
  const isSilent = seen.outcome === 'down' && seen.failure?.class.startsWith('connect_') === true;
  if (isSilent) measurements.push(lossOf(100));
  return measurements.length === 0 ? seen : { ...seen, measurements };
};

export async function echoesFrom(run: Run, { host, icmp }: IcmpCheck): Promise<Echoes> {
  const { count, ipFamily } = icmp;
  const addresses = await resolveTarget(run, host, ipFamily);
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
  return echoes;
}

const lossOf = (percent: number): Measurement => ({
  name: 'loss',
  value: percent.toFixed(1),
  unit: '%',
});

const meanOf = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value, 0) / values.length;

function record(run: Run, { sent, received, timesUs }: Echoes): Measurement[] {
  const lossPercent = ((sent - received) / sent) * 100;
  const meanUs = Math.round(meanOf(timesUs));
  run.answer.lossPercent = Math.round(lossPercent);
  run.seen.icmp = {
    sent,
    received,
    minUs: Math.min(...timesUs),
    meanUs,
    maxUs: Math.max(...timesUs),
  };
  run.phases.processingUs = meanUs;
  run.setLatency(meanUs);
  if (timesUs.length < 2) return [lossOf(lossPercent)];
  // The standard deviation, which `ping` prints as mdev.
  const jitterUs = Math.sqrt(meanOf(timesUs.map((us) => (us - meanUs) ** 2)));
  return [lossOf(lossPercent), { name: 'jitter', value: (jitterUs / 1e6).toFixed(6), unit: 's' }];
}
