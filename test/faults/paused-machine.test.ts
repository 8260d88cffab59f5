/** A virtual machine wakes: its wall clock jumps, and its uptime does not. */
// @module-tag scenario
// @module-tag soak
import { because } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { beforeEach, describe, expect, test } from 'vitest';
import { showLogsOnFailure } from '../support/network.ts';
import { Outages } from '../support/outages.ts';
import { canShiftClocks } from '../support/shifted-clock.ts';
import { DAY_MS, HOUR_MS, MACHINES, startClockWorld } from './support/clock-world.ts';
import { REGIONS } from './support/world.ts';

describe.skipIf(because('needs Linux and gcc', !canShiftClocks))('a paused machine', async () => {
  if (!canShiftClocks) return;
  const world = await startClockWorld();
  const { network, machine, receiver, sql } = world;
  const [oldest] = await sql.rows<{ id: string }>('select id from round order by id limit 1');
  beforeEach(() => showLogsOnFailure(network, REGIONS));

  const listPauses = () =>
    receiver.notifications.filter(({ summary }) => summary.includes('machine was paused'));

  // The second is longer than rounds are kept.
  test.each([8 * HOUR_MS, 20 * DAY_MS])(
    'wakes %d ms later, and signs an outage of its first second with that time',
    async (offsetMs) => {
      const outage = await world.prepareOutage();
      await until('the self-check', () => sql.count('last_watched'));
      const [wokeAt, before] = [new Date(Date.now() + offsetMs), listPauses().length];
      for (const name of MACHINES) machine(name).step(offsetMs);
      const incident = await outage();

      expect(await sql.count('incident', 'id = $1 and opened_at > $2', [incident, wokeAt])).toBe(1);
      const evidence = await until('its evidence', () => network.api.evidence(incident));
      const { code, stderr } = await new Outages(network).verify(
        evidence,
        machine('coordinator').env,
      );
      expect(code, stderr).toBe(0);
      const gap = await until('the gap', () => listPauses()[before]);
      expect(gap.summary).toMatch(/^Not watching from .* \((?:8h|19d)/);
      expect(await sql.count('notice', "topic = 'clock.wrong'")).toBe(0);
      expect((await network.api.call('GET', `/v1/rounds/${oldest?.id}`)).status).toBe(200);
    },
  );

  test('an outage and its recovery are notified under a key ring that has expired', async () => {
    const outage = await world.prepareOutage();
    await world.restart(MACHINES, () => {
      for (const name of MACHINES) machine(name).age(400 * DAY_MS);
    });
    const incident = await outage();
    expect(await sql.count('incident', 'id = $1 and resolved_at is not null', [incident])).toBe(1);
  });
});
