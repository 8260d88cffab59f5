/** Wall clocks step, on some machines or all, while processes run or between two runs. */
// @module-tag scenario
// @module-tag timed
// @module-tag soak
import { because } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { beforeEach, describe, expect, test } from 'vitest';
import { sampleFirst } from '../support/long-run.ts';
import { showLogsOnFailure } from '../support/network.ts';
import { Outages } from '../support/outages.ts';
import { canShiftClocks } from '../support/shifted-clock.ts';
import { DAY_MS, HOUR_MS, MACHINES, YEAR_MS, startClockWorld } from './support/clock-world.ts';
import { REGIONS, votesOf } from './support/world.ts';

const SERVER = ['coordinator', 'postgres'];
const AHEAD = 8 * YEAR_MS;

describe.skipIf(because('needs Linux and gcc', !canShiftClocks))('wrong clocks', async () => {
  if (!canShiftClocks) return;
  const world = await startClockWorld();
  const { network, machine, receiver, sql } = world;
  const firstRounds = await sql.rows<{ id: string }>('select id from round order by id limit 1');
  beforeEach(() => showLogsOnFailure(network, REGIONS));

  const step = (names: readonly string[], offsetMs: number): void => {
    for (const name of names) machine(name).step(offsetMs);
  };
  const boot = (names: readonly string[], offsetMs: number) =>
    world.restart(names, () => {
      step(names, offsetMs);
      for (const name of names) machine(name).reboot();
    });
  const noticed = (text: RegExp) =>
    until(`a notice like ${text}`, () =>
      receiver.notifications.find(
        ({ topic, summary }) => topic === 'clock.wrong' && text.test(summary),
      ),
    );

  async function expectRightTime(incident: string): Promise<void> {
    const [row] = await sql.rows<{ at: Date }>(
      'select opened_at as at from incident where id = $1',
      [incident],
    );
    expect(Math.abs(Number(row?.at) - Date.now())).toBeLessThan(HOUR_MS / 4);
    const bundle = await until('its evidence', () => network.api.evidence(incident));
    const { code, stderr } = await new Outages(network).verify(bundle);
    expect(code, stderr).toBe(0);
  }

  async function expectNothingLost(): Promise<void> {
    expect((await network.api.call('GET', `/v1/rounds/${firstRounds[0]?.id}`)).status).toBe(200);
    expect(await sql.count('report', 'true')).toBe(0);
  }

  const STEPS = [
    {
      names: MACHINES,
      offsetMs: -HOUR_MS,
      notice: /coordinator \S+, PostgreSQL, .* are 1 hour behind/,
    },
    {
      names: SERVER,
      offsetMs: AHEAD,
      notice: /of coordinator \S+ and PostgreSQL are 8 years ahead/,
    },
    { names: ['postgres'], offsetMs: -AHEAD, notice: /^The clock of PostgreSQL is 8 years behind/ },
    { names: ['postgres'], offsetMs: AHEAD, notice: /^The clock of PostgreSQL is 8 years ahead/ },
    {
      names: REGIONS.slice(1),
      offsetMs: HOUR_MS,
      notice: /of agent eu-west-1 and agent us-east-1 are 1 hour ahead/,
    },
  ];
  test.each(sampleFirst(STEPS, 2))(
    '$names step by $offsetMs ms: outages are noticed, also after a restart',
    async ({ names, offsetMs, notice }) => {
      const [first, second, third] = await Promise.all([1, 2, 3].map(() => world.prepareOutage()));
      step(names, offsetMs);
      await expectRightTime(await first!());
      await noticed(notice);
      await world.restart(MACHINES);
      await expectRightTime(await second!());
      step(names, 0);
      await expectRightTime(await third!());
      await until('the notices to end', async () =>
        (await sql.count('notice', "topic = 'clock.wrong' and ended_at is null")) === 0
          ? true
          : null,
      );
      await expectNothingLost();
    },
  );

  test('all machines step into the wrong year: evidence waits until they are corrected', async () => {
    const outage = await world.prepareOutage();
    step(MACHINES, 2 * YEAR_MS);
    const incident = await outage();
    await noticed(/agent us-east-1 are 2 years ahead/);
    await noticed(/clock skipped 2 years.*no evidence is issued/);
    expect(await sql.count('record', `incident = '${incident}'`)).toBe(0);
    step(MACHINES, 0);
    await expectRightTime(incident);
    await until(
      'the notices to end',
      async () => (await sql.count('notice', "topic = 'clock.wrong' and ended_at is null")) === 0,
    );
    await expectNothingLost();
  });

  test('fault 13: an agent that boots with a wrong clock has no vote, and is named', async () => {
    const outage = await world.prepareOutage();
    await boot(['eu-west'], HOUR_MS);
    const { regionsDown } = await network.api.incident(await outage());
    expect(regionsDown).toEqual(['ap-south', 'us-east']);
    await noticed(/eu-west-1 is 1 hour ahead. Votes of eu-west-1 do not count/);
    step(['eu-west'], 0);
    const sinceMs = Date.now();
    await until('its votes to count again', async () =>
      (await votesOf(world, 'shop', 'eu-west', sinceMs)).includes('up') ? true : null,
    );
  });

  test('a server that boots in the wrong year takes the time of its agents', async () => {
    const outage = await world.prepareOutage();
    await boot(SERVER, AHEAD);
    await expectRightTime(await outage());
    step(SERVER, 0);
    await expectNothingLost();
  });

  test('all machines boot in the wrong year, and are corrected later', async () => {
    const [during, after] = await Promise.all([world.prepareOutage(), world.prepareOutage()]);
    await boot(MACHINES, AHEAD);
    const incident = await during();
    await noticed(/clock skipped 8 years.*no evidence is issued.*TM_CONFIRM_DATE/);
    expect(await sql.count('record', `incident = '${incident}'`)).toBe(0);
    await expectNothingLost();
    step(MACHINES, 0);
    await until('the time to be right again', async () =>
      (await sql.count('clock_anchor', `at_ms < ${Date.now() + HOUR_MS}`)) > 0 ? true : null,
    );
    await expectRightTime(await after());
    await expectNothingLost();
    expect(await sql.count('held_record', 'true')).toBe(0);
    expect(await sql.count('record', `incident = '${incident}'`)).toBe(0);
  });

  // Last, because the machines stay a month ahead of this process.
  test('incidents after a month switched off get their evidence when the date is confirmed', async () => {
    const [outage, server] = [await world.prepareOutage(), machine('coordinator')];
    const outages = new Outages(network);
    await using target = await outages.watch('closed');
    await world.restart(MACHINES, () => {
      for (const name of MACHINES) machine(name).age(30 * DAY_MS);
      for (const name of MACHINES) machine(name).reboot();
    });
    target.fail('all');
    const incidents = [await outage(), (await outages.incidentOf('closed', 'open')).id];
    await network.api.call('DELETE', '/v1/monitors/closed');
    const { body } = await network.api.call('GET', `/v1/incidents/${incidents[0]}/evidence`);
    expect(JSON.stringify(body)).toMatch(/held back.*TM_CONFIRM_DATE|TM_CONFIRM_DATE.*held back/);
    expect(await sql.count('held_record', "step in ('resolve', 'amend')")).toBe(2);

    world.settings['TM_CONFIRM_DATE'] = new Date(server.trueMs).toISOString().slice(0, 10);
    await world.restart(['coordinator']);
    await until('the records', async () => (await sql.count('held_record', 'true')) === 0 || null);
    for (const incident of incidents) {
      const { code, stderr } = await outages.verify(
        await network.api.evidence(incident),
        server.env,
      );
      expect(code, stderr).toBe(0);
      expect(await sql.count('record', `incident = '${incident}' and step <> 'update'`)).toBe(2);
    }
  });
});
