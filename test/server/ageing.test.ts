/** A server gets old. Each era has an outage, and begins with a suspend or with a boot. */
// @module-tag scenario
// @module-tag soak
import { execFile } from 'node:child_process';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { because } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { describe, expect, test } from 'vitest';
import { DAY_MS, MACHINES, YEAR_MS, startClockWorld } from '../faults/support/clock-world.ts';
import { limitFor, scaled } from '../faults/support/scale.ts';
import { REGIONS } from '../faults/support/world.ts';
import { showLogsOnFailure } from '../support/network.ts';
import { Outages } from '../support/outages.ts';
import { CLI } from '../support/program.ts';
import { canShiftClocks } from '../support/shifted-clock.ts';

const ERAS = { full: 12, fast: 2, unit: 'eras of three months' };
const ERA_MS = 92 * DAY_MS;

const dayOf = (atMs: number): string => new Date(atMs).toISOString().slice(0, 10);

describe.skipIf(because('needs Linux and gcc', !canShiftClocks))('an ageing server', async () => {
  if (!canShiftClocks) return;
  const world = await startClockWorld();
  const { network, machine, sql } = world;
  const server = machine('coordinator');
  const none = (table: string, where: string) =>
    until(`no ${table} with ${where}`, async () =>
      (await sql.count(table, where)) === 0 ? true : null,
    );

  async function beginEra(isBoot: boolean): Promise<void> {
    const age = (): void => MACHINES.forEach((name) => machine(name).age(ERA_MS));
    if (!isBoot) {
      age();
      return;
    }
    await world.restart(MACHINES, () => {
      age();
      for (const name of MACHINES) machine(name).reboot();
      world.settings['TM_CONFIRM_DATE'] = dayOf(server.trueMs);
    });
    await renewKeyRing();
  }

  async function renewKeyRing(): Promise<void> {
    const root = ['--root-key', join(dirname(network.rootFile), 'root.pem')];
    const api = ['--url', network.api.url, '--token-file', network.adminTokenFile];
    const env = { ...server.env, TM_DATA_DIR: dirname(network.rootFile) };
    await promisify(execFile)(process.execPath, [CLI, 'keys', 'renew', ...root, ...api], { env });
  }

  async function expectEvidence(incident: string): Promise<void> {
    const bundle = await until('its evidence', () => network.api.evidence(incident));
    expect(await new Outages(network).verify(bundle, server.env)).toMatchObject({ code: 0 });
  }

  test(
    'notices an outage in each era, drops what has expired, and keeps the rest and its evidence',
    async () => {
      showLogsOnFailure(network, REGIONS);
      const eras = scaled('ageing', ERAS);
      const beganMs = server.trueMs;
      const incidents: string[] = [];
      for (let era = 0; era < eras; era += 1) {
        const outage = await world.prepareOutage();
        await beginEra(era % 2 === 1);
        incidents.push(await outage());
        // An era lasts only seconds, and its day is looked for below.
        const since = new Date(server.trueMs - DAY_MS).toISOString();
        const isNew = `monitor = 'shop' and verdict = 'up' and opened_at > '${since}'`;
        await until(
          'a round of this era',
          async () => (await sql.count('any_round', isNew)) > 0 || null,
        );
      }
      for (const incident of incidents) await expectEvidence(incident);
      const today = dayOf(server.trueMs - DAY_MS);

      // A wrong year on top of it changes nothing.
      const outage = await world.prepareOutage();
      for (const name of MACHINES) machine(name).step(8 * YEAR_MS);
      await outage();
      await none('rollup_dirty', `minute < '${today}'`);
      await none('rollup_due', `at < '${today}'`);
      await world.restart(['coordinator']);
      await none('round', `opened_at < '${today}'`);

      expect(await sql.count('any_round', 'true')).toBeGreaterThan(0);
      expect(await sql.count('incident', 'resolved_at is not null')).toBe(eras + 1);
      expect(await sql.count('sla', `next_from > '${dayOf(server.trueMs)}'`)).toBe(0);
      const days = await sql.rows<{ at: Date }>(
        "select at from verdict_day where monitor = 'shop'",
      );
      const erasKept = new Set(days.map(({ at }) => Math.round((Number(at) - beganMs) / ERA_MS)));
      expect(erasKept.size, [...erasKept].join()).toBe(eras);
    },
    limitFor(ERAS, 60_000),
  );
});
