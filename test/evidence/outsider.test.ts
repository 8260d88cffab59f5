/** Evidence for a third party who distrusts the operator: rules, timestamps, a PDF and an audit. */
// @module-tag scenario
// @module-tag soak
import { machineId } from '@trustmonitor/bus';
import type {
  Bundle,
  CreatedToken,
  IncidentStatement,
  MonitorLogResource,
  ResultV2,
} from '@trustmonitor/protocol';
import { execFile, spawnSync } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, expect, onTestFinished, test } from 'vitest';
import { Sql } from '../../packages/coordinator/test/support/database.ts';
import {
  Authority,
  hasOpenssl,
  NEEDS_OPENSSL,
} from '../../packages/evidence/test/fixture/authority.ts';
import { hasLitewitness, startLitewitness } from '../support/litewitness.ts';
import { showLogsOnFailure, startNetwork } from '../support/network.ts';
import { CLI } from '../support/program.ts';
import { startTarget } from '../support/target.ts';

const authority = hasOpenssl ? new Authority() : null;
const target = await startTarget();
afterAll(async () => {
  authority?.close();
  await target.close();
});
const TM_TIMESTAMP_URLS = (await authority?.listen()) ?? '';
const network = await startNetwork({
  members: [{ region: 'eu', group: 'hetzner' }],
  env: (name) => (name === 'coordinator' ? { TM_TIMESTAMP_URLS } : {}),
});
const { api } = network;
const cwd = dirname(network.rootFile);
beforeEach(() => showLogsOnFailure(network, ['eu']));

/** Exit code and output, as one text. */
async function tm(command: string, ...more: string[]): Promise<string> {
  const options = { cwd, env: { PATH: process.env['PATH'], TM_DATA_DIR: cwd } };
  const { code, stdout, stderr } = await promisify(execFile)(
    process.execPath,
    [CLI, ...command.split(' '), ...more],
    options,
  ).then(
    (ran) => ({ code: 0, ...ran }),
    (error: unknown) => error as { code: number; stdout: string; stderr: string },
  );
  return `${code}\n${stdout}${stderr}`;
}
const asAdmin = (command: string) => tm(`${command} --url ${api.url} --token-file admin.token`);
/** Polls slowly, because the API throttles repeated failed requests. */
const served = <T>(path: string, isReady: (body: T) => boolean): Promise<T> =>
  until(
    path,
    async () => {
      const { status, body } = await api.call<T>('GET', path);
      return status === 200 && isReady(body) ? body : null;
    },
    240_000,
    500,
  );
const marked = (count: number) =>
  served<MonitorLogResource>('/log/monitors/shop', ({ documents }) => documents.length >= count);

// The monitor exists before the root vouches, as after an upgrade.
const monitor = {
  name: 'Shop',
  url: target.url,
  interval: '1s',
  confirm: { rounds: 2, after: '1s' },
};
expect((await api.call('PUT', '/v1/monitors/shop', monitor)).status).toBe(200);
expect(await asAdmin('keys vouch --root-key root.pem')).toMatch(/^0/);
await marked(0);
target.fail('all');
const { id } = await until('an incident', async () =>
  (await api.incidents('shop')).data.find(({ state }) => state === 'open'),
);
await marked(1);

test('a token scoped to one monitor can audit its completeness and read nothing else', async () => {
  const { body } = await api.call<CreatedToken>('POST', '/v1/tokens', {
    name: 'auditor',
    scopes: ['evidence:shop:read'],
  });
  await writeFile(join(cwd, 'auditor.token'), body.token);
  for (const path of [
    '/log/monitors/other',
    '/v1/monitors',
    '/v1/incidents',
    `/log/payload/${'0'.repeat(64)}`,
  ]) {
    const { status } = await fetch(api.url + path, {
      headers: { authorization: `Bearer ${body.token}` },
    });
    expect([path, status]).toEqual([path, 403]);
  }
  const sql = new Sql(network.databaseUrl);
  onTestFinished(() => sql.close());
  await until(
    'the marker to be cosigned',
    async () =>
      (
        await sql.rows(
          "select 1 from log_entry join checkpoint on size > idx where kind = 'marker' and cosigned is not null",
        )
      )[0],
  );
  const audit = () =>
    tm(`log audit --monitor shop --root root.json --url ${api.url} --token-file auditor.token`);
  expect(await audit()).toMatch(new RegExp(`^0\n.*ok +monitor.complete .*\n  ${id} `, 's'));

  await sql.rows("update log_marker set monitor = 'hidden'");
  const hidden = await audit();
  await sql.rows("update log_marker set monitor = 'shop'");
  expect(hidden).toMatch(/^1\n.*FAIL +monitor.complete +leaf \d+ counts 1 /s);
});

test('evidence shows its rule and the time-stamp of a pinned authority', async ({ skip }) => {
  skip(authority === null, NEEDS_OPENSSL);
  const bundle = await served<Bundle>(
    `/v1/incidents/${id}/evidence`,
    ({ timestamps }) => timestamps !== undefined,
  );
  await writeFile(join(cwd, 'bundle.json'), JSON.stringify(bundle));
  const verified = await tm(
    'verify bundle.json --root root.json --require-rule --authority',
    authority!.path('root.pem'),
  );
  expect(verified).toMatch(
    /^0\n.*record.rule +revision 1 .*time.authority +time-stamped at \S+ by tsa/s,
  );

  const { token, checkpoint } = bundle.timestamps![0]!;
  await writeFile(authority!.path('checkpoint'), checkpoint);
  const judged = authority!.openssl(
    'ts -verify -token_in -in input -data checkpoint -CAfile root.pem',
    Buffer.from(token, 'base64'),
  );
  expect(judged.toString()).toContain('Verification: OK');
});

test('the signed down votes of a real agent name its machine', async () => {
  const { votes } = await served<Bundle>(`/v1/incidents/${id}/evidence`, () => true);
  const results = votes.map(({ leaf }) => JSON.parse(leaf) as ResultV2);
  const machines = results
    .filter(({ outcome }) => outcome === 'down')
    .map(({ findings }) => findings?.find(({ code }) => code === 'machine')?.values['id']);
  expect(new Set(machines.map(String))).toEqual(new Set([machineId()]));
});

test('cosign verifies a record, and refuses a changed one', async ({ skip }) => {
  const { incident } = await served<Bundle>(`/v1/incidents/${id}/evidence`, () => true);
  const exported = () => served<object>(`/v1/incidents/${id}/evidence?format=cosign`, () => true);
  const [first, second] = await Promise.all([exported(), exported()]);
  expect(first).toMatchObject({ dsseEnvelope: { payload: incident.payload } });
  expect(second).toEqual(first);
  expect(await asAdmin('keys root --sigstore -o trusted_root.json')).toMatch(/^0/);

  const version = String(spawnSync('cosign', ['version']).stdout);
  skip(!/GitVersion: +v?[3-9]/.test(version), 'needs cosign 3 or later on PATH');
  const statement = JSON.parse(atob(incident.payload)) as IncidentStatement;
  const identity = `urn:trustmonitor:${statement.predicate.network}`;
  const cosign = async (bundle: string) => {
    await writeFile(join(cwd, 'sigstore.json'), bundle);
    const command =
      'verify-blob-attestation --bundle sigstore.json --trusted-root trusted_root.json ' +
      `--certificate-identity ${identity} --certificate-oidc-issuer ${identity} ` +
      `--type ${statement.predicateType} --digestAlg sha256 --digest ${statement.subject[0]!.digest.sha256}`;
    return (await promisify(execFile)('cosign', command.split(' '), { cwd })).stderr;
  };
  expect(await cosign(JSON.stringify(first))).toContain('Verified OK');
  const changed = btoa(atob(incident.payload).replace('"down"', '"up"'));
  await expect(cosign(JSON.stringify(first).replace(incident.payload, changed))).rejects.toThrow(
    'failed to verify',
  );
});

test('the installed program makes a PDF', async () => {
  await api.evidence(id);
  expect(await asAdmin(`evidence ${id} --format pdf -o proof.pdf`)).toMatch(/^0/);
  expect(await readFile(join(cwd, 'proof.pdf'), 'latin1')).toContain(
    '<pdfaid:part>3</pdfaid:part>',
  );
});

test('an SLA is set from the command line, and needs an email channel to be sent', async () => {
  expect(await asAdmin('sla add shop --credit 99.9=10 99=25')).toMatch(
    /^0\nCredits +10 % below 99.9 %, 25 % below 99 %/,
  );
  expect(await asAdmin('sla edit shop --min-coverage 99.5 --agreed current')).toMatch(
    /^0\nChanged SLA shop:\n +minCoverage: 99.5\n +agreedRevisions: \[1\]\n/,
  );
  expect(await asAdmin('sla edit shop --agreed 7')).toMatch(/^[^0].*shop has no revision 7/s);
  const { status, body } = await api.call('PUT', '/v1/monitors/shop/sla', {
    credits: [],
    email: { channel: 'none', to: ['a@example.com'] },
  });
  expect([status, body.detail]).toEqual([422, 'there is no email channel none']);
});

test('litewitness cosigns the log, and a report verifies with its cosignature', async ({
  skip,
}) => {
  skip(!hasLitewitness() || authority === null, 'needs litewitness, witnessctl and ssh-agent');
  const [logVkey = ''] = /^trustmonitor\S+\+\S+$/m.exec(await asAdmin('keys witness list')) ?? [];
  const { url, vkey } = await startLitewitness(cwd, logVkey);
  expect(await asAdmin(`keys witness add ${vkey} --address ${url} --root-key root.pem`)).toMatch(
    /^0/,
  );
  target.fail([]);
  await marked(2);
  const [from, to] = [Date.now() - 3_600_000, Date.now()].map((ms) => new Date(ms).toISOString());
  const report = await served<object>(
    `/v1/monitors/shop/report?from=${from}&to=${to}`,
    (file) => 'timestamps' in file,
  );
  await writeFile(join(cwd, 'report.json'), JSON.stringify(report));
  const verified = await tm(
    'verify report.json --root root.json --require-rule --authority',
    authority!.path('root.pem'),
  );
  expect(verified).toMatch(
    /^0\n.*witness.policy +2 witness cosignatures: eu-1, witness.example\/lite/s,
  );
  expect(await asAdmin('log audit --root root.json')).toMatch(/^0\n.*rules logged: 1; /s);
});

test('a report shows the outage whatever the database says, under its logged rule', async () => {
  const from = new Date().toISOString();
  target.fail('all');
  await served<{ data: unknown[] }>('/v1/incidents?state=open', ({ data }) => data.length > 0);
  const to = new Date(Date.now() + 1).toISOString();
  const sql = new Sql(network.databaseUrl);
  onTestFinished(() => sql.close());
  await sql.rows("update round set verdict = 'up' where monitor = 'shop'");
  const report = await served<object>(`/v1/monitors/shop/report?from=${from}&to=${to}`, () => true);
  await writeFile(join(cwd, 'outage.json'), JSON.stringify(report));
  const verified = await tm('verify outage.json --root root.json --require-rule');
  expect(verified).toMatch(/^0\n.*report.history +1 revision, as logged/s);
  expect(verified).toMatch(/report.figure +\d+ ppm: [1-9]\d* ms down/);
  expect(await asAdmin('log audit --root root.json')).toMatch(/^ok +report.complete/m);
  expect(await asAdmin(`report --monitor shop --month ${from.slice(0, 7)} -o month.json`)).toMatch(
    /^0/,
  );
  expect(await tm('verify month.json --root root.json')).toMatch(/^0\n.*Completeness +this file/s);
});
