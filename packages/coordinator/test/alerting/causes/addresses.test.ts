/** Pages, warnings and rounds name the address that fails, and not the regions that met it. */
import type { ResultV2, WarningResource } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { expect, test } from 'vitest';
import { emptyObservation, emptyPhases } from '../../../../probes/src/observation.ts';
import type { Behaviour } from '../../support/hand-agent.ts';
import { testNetwork } from '../../support/network.ts';

const network = await testNetwork();
await network.start();

const [A, B] = ['192.0.2.11', '192.0.2.12'];
const REASON = `${B} fails (HTTP 502 Bad Gateway), and ${A} works`;
const failure = { class: 'server_error', attribution: 'target', detail: 'got 502' } as const;

const answer =
  (see: (region: string) => Partial<ResultV2>): Behaviour =>
  (job, agent) => [
    { ...agent.resultOf(job, {}), v: 2, warnings: [], timeoutMs: 1_000, ...see(job.region) },
  ];

const seenAt = (address: string): Partial<ResultV2> => ({
  response: {
    ...emptyObservation(),
    address,
    addresses: [A, B],
    status: address === B ? 502 : 200,
  },
  ...(address === B && { outcome: 'down', failure }),
});

const warningOf = (id: string) =>
  until('the warning', async () => {
    const { data } = await network.api.get<{ data: WarningResource[] }>(
      `/v1/warnings?monitor=${id}`,
    );
    return data.find(({ kind }) => kind === 'region');
  });

test('an incident', async () => {
  await network.watch('paged', { mode: 'all', partial: 'incident' });
  const failing = answer((region) => seenAt(region === 'eu' ? B : A));
  await network.trigger('paged', failing);
  const [incident] = (await network.api.incidents('paged')).data;
  expect(incident).toMatchObject({
    reason: REASON,
    cause: `Likely the server at ${B}, one of several: HTTP 502 Bad Gateway, and ${A} works`,
  });
});

test('an incident whose checks all went to one address', async () => {
  await network.watch('unlucky');
  await network.trigger(
    'unlucky',
    answer(() => seenAt(B)),
  );
  const [incident] = (await network.api.incidents('unlucky')).data;
  expect(incident?.reason).toBe(`HTTP 502 Bad Gateway at ${B}`);
});

test('a region that meets the address twice', async () => {
  await network.watch('met', { mode: 'all' });
  await network.trigger(
    'met',
    answer((region) => seenAt(region === 'eu' ? B : A)),
  );
  expect(await warningOf('met')).toMatchObject({
    summary: expect.stringMatching(/ fails at 192.0.2.12$/),
    reason: `HTTP 502 Bad Gateway; ${A} works`,
  });
});

test('`addresses: all`', async () => {
  await network.watch('each', { addresses: 'all' });
  const step = { timeoutMs: 1_000, phases: emptyPhases() };
  const steps: ResultV2['steps'] = [
    { ...step, name: A, outcome: 'up', status: 200, failure: null },
    { ...step, name: B, outcome: 'down', status: 502, failure },
  ];
  await network.trigger(
    'each',
    answer(() => ({ ...seenAt(A), steps })),
  );
  expect((await network.api.rounds('each')).data[0]).toMatchObject({
    verdict: 'partial',
    culprit: REASON,
  });
  expect((await warningOf('each')).summary).toMatch(/ fails at 192.0.2.12$/);
});
