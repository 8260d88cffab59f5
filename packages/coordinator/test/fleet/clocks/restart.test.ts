import { until } from '@trustmonitor/testkit/until';
import { pino } from 'pino';
import { expect, test } from 'vitest';
import { NetworkTime, runAcrossSteps, type Run } from '../../../src/fleet/clocks/index.ts';

test('the old parts work until a reload has got far enough, however often it fails', async () => {
  const [steps, runs] = [[] as string[], [] as Run[]];
  const start = async (run: Run): Promise<void> => {
    const n = runs.push(run);
    run.outdated.addEventListener('abort', () => steps.push(`${n} outdated`));
    run.closing.defer(() => void steps.push(`${n} stops`));
    if (n === 2) throw new Error('the database is away again');
    await run.previous?.stopWork();
    run.serving.defer(() => void steps.push(`${n} closes its API`));
    steps.push(`${n} listens`);
    await run.previous?.stopServing();
  };
  const { stop } = await runAcrossSteps(start, new NetworkTime(), pino({ level: 'silent' }));
  runs[0]!.reload('a standby was promoted');
  await until('the reload', () => steps.includes('1 closes its API'));
  runs[0]!.reload('a late statement of the old parts');
  await stop();
  expect(steps).toEqual([
    ...['1 listens', '1 outdated', '2 stops'],
    ...['1 stops', '3 listens', '1 closes its API'],
    ...['3 closes its API', '3 stops'],
  ]);
});
