/** What a recovery says about users' requests, and where its trace leads. */
import { TRAFFIC_STEP_MS as STEP, formatTimestamp, traceIdOf } from '@trustmonitor/protocol';
import { beforeEach, expect, test } from 'vitest';
import type { IncidentMessage } from '../../../src/messages/kinds/incident.ts';
import { buildStory } from '../../../src/messages/story.ts';
import { reportRequests } from '../../support/traffic.ts';
import { THREE, testNetwork } from '../../support/network.ts';

const network = await testNetwork(THREE, { movesClock: true });
await network.start();
beforeEach(() => network.showLogsOnFailure());

test('a recovery counts the requests that the outage hit, and has the trace that confirmed it', async () => {
  await network.watch('shop', { labels: { service: 'shop' } });
  await network.trigger('shop', 'down');
  const { id, openedAt } = await network.api.incidentOf('shop', 'open');
  await network.fastForward(6 * STEP);
  // The monitor fails two steps late. Reports go on until now.
  const first = Math.floor(Date.parse(openedAt) / STEP) - 4;
  const steps = Array.from({ length: Math.floor(Date.now() / STEP) - first + 1 }, (_, i) => ({
    service: 'shop',
    at: formatTimestamp((first + i) * STEP),
    requests: 200,
    errors: [0, 0, 100, 200, 200, 200, 100][i] ?? 0,
  }));
  await reportRequests(network, steps);
  await network.trigger('shop', 'up');
  const [event] = await network.sql.rows<{ message: IncidentMessage }>(
    `select message from alert_event where message ->> 'type' = 'incident.resolved'`,
  );
  const users = 'Users were affected: 800 requests failed (80 % of 1000, 0 % before)';
  expect(event!.message).toMatchObject({ users, trace: { id: traceIdOf(id) } });
  expect(await network.api.get(`/v1/incidents/${id}`)).toMatchObject({ users });
  expect(buildStory(event!.message).facts).toContainEqual({ label: 'Users', value: users });
});
