/** The transparency log under audit, direct database tampering and rollback. */
// @module-tag scenario
// @module-tag soak
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { StatusPageFiles } from '@trustmonitor/protocol';
import { testPostgres } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, describe, expect, test } from 'vitest';
import { Sql } from '../../packages/coordinator/test/support/database.ts';
import { runProgram, runQuickly } from '../program/support/quick-command.ts';
import { TAMPERINGS } from '../support/log-tamperings.ts';
import { isLongRun } from '../support/long-run.ts';
import { showLogsOnFailure, startNetwork } from '../support/network.ts';
import { canShiftClocks, shiftedMachines } from '../support/shifted-clock.ts';
import { startTarget } from '../support/target.ts';

const REGIONS = ['ap-south', 'eu-west', 'us-east'];

/** The soak waits out the witnesses' grace, and a short run moves the clock. */
const world = canShiftClocks && !isLongRun ? shiftedMachines()('world') : null;
const network = await startNetwork({
  members: REGIONS.map((region) => ({ region, group: `provider-${region}` })),
  env: () => world?.env ?? {},
});
const { api } = network;
const sql = new Sql(network.databaseUrl);
const scratch = await mkdtemp(join(tmpdir(), 'tm-e2e-log-'));
const target = await startTarget();
afterAll(async () => {
  await sql.close();
  await target.close();
  await rm(scratch, { recursive: true });
});

interface Audit {
  readonly passed: boolean;
  readonly size: number;
  readonly checks: readonly {
    readonly code: string;
    readonly ok: boolean;
    readonly detail: string;
  }[];
}

interface Notices {
  readonly data: readonly { topic: string; detail: string; told: boolean }[];
}

interface Ran {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

const trustmonitor = (...args: string[]): Promise<Ran> => tm(...args, '--root', network.rootFile);

const tm = (...args: string[]): Promise<Ran> =>
  runQuickly([...args, '--url', api.url], { TM_DATA_DIR: scratch });

const AUDIT = ['log', 'audit', '--token-file', network.adminTokenFile, '--root', network.rootFile];

const audit = (...flags: string[]): Promise<Ran> => tm(...AUDIT, ...flags);

/** By the bundled program, with the clock of the network. */
const auditByProgram = (...flags: string[]): Promise<Ran> =>
  runProgram([...AUDIT, ...flags, '--url', api.url], { TM_DATA_DIR: scratch, ...world?.env });

async function auditReport(
  run = audit,
): Promise<Audit & { code: number; failed: string[]; findings: string }> {
  const { code, stdout, stderr } = await run('--json');
  if (stdout === '') throw new Error(stderr);
  const report = JSON.parse(stdout) as Audit;
  const failed = report.checks.filter(({ ok }) => !ok);
  return {
    ...report,
    code,
    failed: failed.map((check) => check.code),
    findings: failed.map((check) => `${check.code}: ${check.detail}`).join('\n'),
  };
}

async function checkpoint(): Promise<string> {
  const response = await fetch(`${api.url}/log/checkpoint`);
  return response.text();
}

async function saved(name: string, text: string): Promise<string> {
  const path = join(scratch, name);
  await writeFile(path, text);
  return path;
}

/** The tables that make up the log. */
const TABLES = ['log_state', 'log_entry', 'log_tile', 'checkpoint'];

/** Takes a consistent snapshot while the log grows. */
async function keepCopy(prefix: string): Promise<void> {
  const statements = TABLES.map((table) => `create table ${prefix}_${table} as table ${table};`);
  await sql.rows(`begin isolation level repeatable read; ${statements.join(' ')} commit;`);
}

/** Restores a snapshot in one transaction. */
async function restore(prefix: string): Promise<void> {
  const statements = TABLES.map(
    (table) => `delete from ${table}; insert into ${table} select * from ${prefix}_${table};`,
  );
  await sql.rows(`begin; ${statements.join(' ')} commit;`);
}

const DATABASE = new URL(network.databaseUrl).pathname.slice(1);
const BACKUP = `${DATABASE}_backup`;

/** Replaces one database with another. No coordinator may be running. */
async function copyDatabase(from: string, to: string): Promise<void> {
  const server = new Sql(testPostgres().url);
  try {
    await server.rows(`drop database if exists ${to} with (force)`);
    // These are this file's connections, which reconnect.
    await server.rows('select pg_terminate_backend(pid) from pg_stat_activity where datname = $1', [
      from,
    ]);
    await server.rows(`create database ${to} template ${from}`);
  } finally {
    await server.close();
  }
}

const openIncident = (monitor: string) =>
  until(`an open incident of ${monitor}`, async () =>
    (await api.incidents(monitor)).data.find(({ state }) => state === 'open'),
  );

async function monitorTarget(id: string): Promise<void> {
  const input = {
    id,
    name: id,
    url: target.url,
    interval: '1s',
    timeout: '1s',
    confirm: { rounds: 2, after: '1s' },
    labels: { service: id },
  };
  expect((await api.call('POST', '/v1/monitors', input)).status).toBe(201);
}

const askGate = (): Promise<Ran> =>
  tm('gate', '--service', 'shop', '--token-file', network.adminTokenFile);

/** Saves an early checkpoint, then opens and resolves an incident. */
const earlyFile = await (async () => {
  await monitorTarget('shop');
  await until('the monitor to be up', async () =>
    (await api.monitor('shop')).verdict === 'up' ? true : null,
  );
  const note = await until('a checkpoint', async () => {
    const text = await checkpoint();
    return text.startsWith('trustmonitor/') ? text : null;
  });
  await keepCopy('early');
  target.fail('all');
  const { id } = await openIncident('shop');
  expect((await askGate()).code).toBe(1);
  await api.evidence(id);
  target.fail([]);
  await until('the incident to be resolved', async () =>
    (await api.incidents('shop')).data.find(({ state }) => state === 'resolved'),
  );
  await api.evidence(id);
  await until('the gate to open', async () => ((await askGate()).code === 0 ? true : null));
  return saved('early', note);
})();

describe('an honest log', () => {
  test('passes its audit while it grows', async () => {
    showLogsOnFailure(network, REGIONS);
    const { code, stdout } = await auditByProgram();
    expect(stdout).toMatch(/^ok {4}keyring\.chain +e2e: version 1 from the pinned root$/m);
    expect(stdout).toMatch(/^ok {4}witness\.policy +cosigned by \S+-1, \S+-1/m);
    expect(stdout).toMatch(/^ok {4}batch\.chain +\d+ batches of 3 agents$/m);
    expect(stdout).toMatch(/^ok {4}incident\.chain +2 records of 1 incidents$/m);
    expect(stdout).toMatch(/^PASSED: trustmonitor\/e2e\/log, all \d+ leaves$/m);
    expect(code).toBe(0);
  });

  test('contains an uptime report that verifies and is audited as complete', async () => {
    const from = new Date(Date.now() - 600_000).toISOString();
    const period = `from=${from}&to=${new Date().toISOString()}`;
    const file = await until('the report to be settled and cosigned', async () => {
      const { status, body } = await api.call('GET', `/v1/monitors/shop/report?${period}`);
      return status === 200 ? saved('report', JSON.stringify(body)) : null;
    });
    const { stdout, code: verified } = await runProgram([
      'verify',
      file,
      '--root',
      network.rootFile,
    ]);
    expect(verified).toBe(0);
    expect(stdout).toMatch(/^Down +\S+, 1 signed incident in this file$/m);
    const { code, stdout: audited } = await audit();
    expect(audited).toMatch(/^ok {4}report\.complete +1 report, each/m);
    expect(code).toBe(0);
  });

  test('contains every gate decision with its open incidents, and they verify', async () => {
    const { stdout } = await audit();
    expect(stdout).toMatch(/^ok {4}decision\.complete +\d+ decisions, each with all/m);
    const flags = ['--service', 'shop', '--verify', '--token-file', network.adminTokenFile];
    const document = await trustmonitor('gate', 'decisions', ...flags);
    expect(document.stdout).toMatch(/^\d+ decisions: 1 allowed, 1 refused, \d+ indeterminate\./m);
    expect(document.stdout).toMatch(/ Signatures: \d+ verified, 0 not\.$/m);
    expect(document.stdout).toContain('- incidents.open: 1 incident open, 0 allowed: shop (down)');
    expect(document.code).toBe(0);
  });

  test('proves consistency with an earlier checkpoint from its tiles', async () => {
    const now = await saved('now', await checkpoint());
    const ran = await trustmonitor('log', 'compare', earlyFile, now);
    expect(ran).toMatchObject({ code: 0, stdout: 'consistent\n' });
  });
});

test('the coordinator serves the verifier page', async () => {
  const response = await fetch(`${api.url}/verify`);
  expect([response.status, response.headers.get('content-type')]).toEqual([
    200,
    'text/html; charset=utf-8',
  ]);
  expect(await response.text()).toContain("default-src 'none'; script-src 'sha256-");
});

describe('a log that was tampered with', () => {
  test('passes its audit before the tampering', async () => {
    for (const region of REGIONS) await network.agent(region).end('SIGTERM');
    // The log is too short for a full tile, so the open one gets a row to tamper with.
    await sql.rows(
      'select from log_state for update; insert into log_tile values (0, 0, hash_leaves(0))',
    );
    await keepCopy('quiet');
    expect((await auditReport()).findings).toBe('');
  });

  test.each(TAMPERINGS)('fails its audit when %s', async (_what, statement, codes, findings) => {
    showLogsOnFailure(network, REGIONS);
    await sql.rows(statement);
    try {
      const report = await auditReport();
      expect([report.passed, report.code]).toEqual([false, 1]);
      expect(report.failed).toEqual(expect.arrayContaining([...codes]));
      expect(report.findings).toMatch(findings);
    } finally {
      await restore('quiet');
    }
  });

  test.each([
    ['a record', `update record set envelope = jsonb_set(envelope, '{payload}', '"e30="')`],
    [
      'a batch',
      `update batch set envelope = jsonb_set(envelope::jsonb, '{payload}', '"e30="')::text`,
    ],
  ])('fails its audit when the document of %s is changed', async (_what, statement) => {
    const table = statement.split(' ')[1] ?? '';
    await sql.rows(`create table kept_${table} as table ${table}`);
    await sql.rows(`${statement} where digest in (select digest from ${table} limit 1)`);
    const { failed, findings } = await auditReport();
    expect(failed).toContain('log.documents');
    expect(findings).toMatch(
      /log\.documents: leaf \d+: its document has the digest 44136fa355b3678a/,
    );
    await sql.rows(
      `update ${table} t set envelope = k.envelope from kept_${table} k where k.digest = t.digest`,
    );
    expect((await auditReport()).findings).toBe('');
  });
});

describe('a log that is rolled back', () => {
  test('gets no more cosignatures: evidence stays pending, and the coordinator says why', async () => {
    await network.coordinator.end('SIGTERM');
    const before = await checkpointIn('quiet');
    await copyDatabase(DATABASE, BACKUP);
    await restore('early');
    await network.startCoordinator();
    showLogsOnFailure(network, REGIONS);
    for (const region of REGIONS) network.startAgent(region);
    await monitorTarget('bank');
    await until('the monitor to be up', async () =>
      (await api.monitor('bank')).verdict === 'up' ? true : null,
    );
    target.fail('all');
    const { id } = await openIncident('bank');
    await until('the alarm', () =>
      network.coordinator.log.includes('a witness refuses to cosign') ? true : null,
    );
    const notice = await until('people to be notified', async () => {
      const { data } = (await api.call<Notices>('GET', '/v1/notices?state=open')).body;
      return data.find(({ topic, told }) => topic === 'log.refused' && told);
    });
    // By then the restored log may have outgrown the size that the witness knows.
    expect(notice.detail).toMatch(
      /has seen \d+ entries, and this database has \d+|does not extend the one of size \d+/,
    );
    const answer = await api.call('GET', `/v1/incidents/${id}/evidence`);
    expect([answer.status, answer.body.code]).toEqual([409, 'evidence.pending']);
    expect(await checkpoint()).toBe(await checkpointIn('early'));

    // Status pages do not wait for cosignatures.
    const page = { id: 'all', title: 'All', groups: [{ name: 'All', select: {} }], evidence: true };
    expect((await api.call('PUT', '/v1/status-pages/all', page)).status).toBe(200);
    const exported = await api.call<StatusPageFiles>(
      'GET',
      '/v1/status-pages/all/files?base=https://status.example/',
    );
    expect(exported.status).toBe(200);
    const { text } = exported.body.files.find(({ path }) => path === `incidents/${id}.html`) ?? {};
    expect(text).toContain('still awaits the agents’ signatures');
    expect(exported.body.files.map(({ path }) => path)).not.toContain(`evidence/${id}.json`);

    // The old and new checkpoints cannot be proven consistent.
    const was = await saved('was', before);
    const head = await sql.rows<{ note: string }>(
      'select note from checkpoint order by size desc limit 1',
    );
    const now = await saved('signed-now', head[0]?.note ?? '');
    expect([1, 6]).toContain((await trustmonitor('log', 'compare', was, now)).code);
  });

  test('recovers from the latest backup, including batches sent to the older one', async () => {
    showLogsOnFailure(network, REGIONS);
    await network.coordinator.end('SIGTERM');
    await copyDatabase(BACKUP, DATABASE);
    world?.age(61_000);
    await network.startCoordinator();
    const grown = await until('the witnesses to agree again', async () => {
      const note = await checkpoint();
      return note === (await checkpointIn('quiet')) ? null : note;
    });
    expect(grown).toContain('trustmonitor/e2e/log');
    // Agents resend a receipted batch if it is not in the log after a minute. Poll the database
    // first, because an audit takes a second of CPU time.
    const gaps = 'select from batch group by agent having count(*) < max(seq)';
    await until('the gaps to close', async () => (await sql.rows(gaps)).length === 0 || null);
    let findings = '';
    const whole = async () =>
      (findings = (await auditReport(auditByProgram)).findings) === '' ? true : null;
    await until('no batch to be missing', whole, undefined, 3_000).catch(() => undefined);
    expect(findings).toBe('');
  });
});

async function checkpointIn(prefix: string): Promise<string> {
  const rows = await sql.rows<{ cosigned: string }>(
    `select cosigned from ${prefix}_checkpoint where cosigned is not null order by size desc limit 1`,
  );
  return rows[0]?.cosigned ?? '';
}
