/** Debian's check_pgsql against a real PostgreSQL, from three regions with separate roles. */
// @module-tag scenario
// @module-tag soak
import { existsSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { because, createTestDatabase } from '@trustmonitor/testkit';
import { afterAll, expect, test } from 'vitest';
import { Sql } from '../../packages/coordinator/test/support/database.ts';
import { startNetwork } from '../support/network.ts';
import { Outages } from '../support/outages.ts';

const PROGRAM = '/usr/lib/nagios/plugins/check_pgsql';
const PASSWORD = 'only-for-the-plugin';
const REGIONS = ['ap', 'eu', 'us'];
const roleOf = (region: string): string => `monitor_${process.pid}_${region}`;

const pluginsOf = (region: string): string => `plugins:
  postgresql:
    program: ${PROGRAM}
    always: [--logname=${roleOf(region)}]
    arguments:
      host: { option: --hostname, type: host }
      port: { option: --port, type: integer, min: 1, max: 65535 }
      password: { type: secret, variable: PGPASSWORD }
`;

async function start() {
  const { url } = await createTestDatabase();
  const sql = new Sql(url);
  const folder = await mkdtemp(join(tmpdir(), 'tm-plugins-'));
  afterAll(async () => {
    await sql.rows(`drop role if exists ${REGIONS.map(roleOf).join()}`);
    await Promise.all([sql.close(), rm(folder, { recursive: true })]);
  });
  for (const region of REGIONS) {
    await sql.rows(`create role ${roleOf(region)} login password '${PASSWORD}'`);
    await writeFile(join(folder, region), pluginsOf(region));
  }
  const network = await startNetwork({
    members: REGIONS.map((region) => ({ region, group: region })),
    env: (name) => (REGIONS.includes(name) ? { TM_PLUGINS_FILE: join(folder, name) } : {}),
  });
  return { sql, server: new URL(url), api: network.api, outages: new Outages(network) };
}

const started = existsSync(PROGRAM) ? await start() : null;

test.skipIf(because('check_pgsql is not installed', started === null))(
  'a database is down when a quorum cannot log in',
  async () => {
    const { sql, server, api, outages } = started!;
    const monitor = {
      name: 'orders',
      type: 'plugin',
      plugin: 'postgresql',
      arguments: { host: server.hostname, port: server.port, password: { secret: PASSWORD } },
      mode: 'all',
      interval: '4s',
      timeout: '4s',
      confirm: { rounds: 2, after: '1s' },
    };
    expect((await api.call('POST', '/v1/monitors', monitor)).status).toBe(201);
    await outages.verdictOf('orders', 'up');

    await sql.rows(`alter role ${roleOf('eu')} nologin`);
    await outages.verdictOf('orders', 'partial');
    expect((await api.incidents('orders')).data).toEqual([]);

    await sql.rows(`alter role ${roleOf('us')} nologin`);
    const incident = await outages.incidentOf('orders', 'open');
    expect(incident.regionsDown.toSorted()).toEqual(['eu', 'us']);
    expect(incident.reason).toContain('not permitted to log in');

    for (const region of REGIONS) await sql.rows(`alter role ${roleOf(region)} login`);
    await outages.incidentOf('orders', 'resolved');
    const bundle = await api.evidence(incident.id);
    expect(await outages.verify(bundle)).toMatchObject({ code: 0 });
    expect(new TextDecoder().decode(bundle)).not.toContain(PASSWORD);
  },
);
