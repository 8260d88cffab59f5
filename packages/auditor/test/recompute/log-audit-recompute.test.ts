/** `log audit --report` against a real coordinator: first honest, then with an operator who edits its database. */
// @module-tag scenario
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { LONGEST_ROUND_MS, rootFingerprint } from '@trustmonitor/evidence';
import {
  formatTimestamp,
  HOUR_MS,
  type LogPeriodResource,
  type RootFile,
  type Vote,
  type UptimePredicate,
} from '@trustmonitor/protocol';
import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { packDue } from '../../../coordinator/src/history/rollups/pack-rounds.ts';
import { rollUp } from '../../../coordinator/src/history/rollups/roll-up.ts';
import { openDatabase } from '../../../coordinator/src/platform/store/database.ts';
import { testNetwork, THREE } from '../../../coordinator/test/support/network.ts';
import type { ReportAudit } from '../../src/recompute/audit-report.ts';
import { LogClient } from '../../../cli-base/src/api/log-client.ts';
import { tm } from '../../../cli/test/support/harness.ts';
import { describeAuditable } from '../../../coordinator/src/publishing/documents/report/auditable.ts';

const network = await testNetwork(THREE, { movesClock: true, hasLog: true });
const { sql, keys } = network;

const FAILING = ['honest', 'planned', 'no-incident', 'edited'];
const MONITORS = [...FAILING, 'stopped', 'unasked', 'admitted', 'lost'];
const COMPOSITES = {
  both: { members: ['honest', 'planned'] },
  spared: { members: { monitors: ['hon*', 'lost'] } },
  hidden: { members: ['honest', 'lost'], downWhen: 'any' },
};
const times = { from: 0, failed: 0, recovered: 0, to: 0 };
let token = '';

function voteAll(monitors: readonly string[], vote: Vote): void {
  for (const monitor of monitors) network.voteAll(monitor, vote);
}

const isResolved = async (monitor: string) =>
  (await network.api.incidents(monitor)).data[0]?.state === 'resolved';

beforeAll(async () => {
  await network.start();
  const body = { name: 'auditor', scopes: ['read'] };
  ({ token } = (await network.api.call<{ token: string }>('POST', '/v1/tokens', { body })).body);
  times.from = Date.now();
  voteAll(MONITORS, 'up');
  for (const monitor of MONITORS)
    await network.api.create(monitor, { interval: '10s', timeout: '9s', mode: 'rotate' });
  for (const [id, rule] of Object.entries(COMPOSITES)) {
    const made = await network.api.call('PUT', `/v1/monitors/${id}`, {
      body: { name: id, type: 'composite', ...rule },
    });
    expect(made.status, made.text).toBe(200);
  }
  const [from, until] = [5_000, 70_000].map((ms) => formatTimestamp(Date.now() + ms));
  const window = {
    id: 'upgrade',
    selector: { monitors: ['planned'] },
    reason: 'upgrade',
    from,
    until,
  };
  const planned = await network.api.call('POST', '/v1/maintenance', { body: window });
  expect(planned.status, planned.text).toBe(201);
  await network.fastForward(12_000);

  times.failed = Date.now();
  voteAll(FAILING, 'down');
  // To an auditor, a job that is never sent is one without a signed result.
  network.vote('stopped', {});
  for (const monitor of ['unasked', 'admitted']) network.vote(monitor, { eu: 'down' });
  await network.fastForward(110_000);
  times.recovered = Date.now();
  voteAll(MONITORS, 'up');
  for (const monitor of FAILING)
    await network.fastForwardUntil(`${monitor} to recover`, () => isResolved(monitor));

  await network.stop();
  await network.fastForwardUnstored(25_000);
  await network.start();
  await network.fastForward(12_000);
  // Two regions are lost, and meanwhile the third sees a failure.
  for (const monitor of MONITORS) network.vote(monitor, { eu: monitor === 'lost' ? 'down' : 'up' });
  await network.fastForward(45_000);
  times.to = Date.now();
  await network.fastForward(20_000);
  await network.api.pauseAll();
  await network.stored();
});

async function download(monitor: string, toMs = times.to): Promise<string> {
  const query = `from=${formatTimestamp(times.from)}&to=${formatTimestamp(toMs)}`;
  const { status, text } = await network.fastForwardUntil('the witnesses', async () => {
    const answer = await network.api.call('GET', `/v1/monitors/${monitor}/report?${query}`);
    return answer.status !== 409 && answer;
  });
  expect(status, text).toBe(200);
  const file = join(keys.folder, `${monitor}.json`);
  await writeFile(file, text);
  return file;
}

const run = (file: string, ...more: string[]) =>
  tm(
    ['log', 'audit', '--report', file, '--root', keys.rootFile, '--url', network.api.url, ...more],
    {
      env: { TM_TOKEN: token },
      stderrIsTerminal: true,
    },
  );

async function audit(monitor: string, toMs = times.to) {
  const { code, stdout, stderr } = await run(await download(monitor, toMs), '--json');
  expect(stdout, stderr).not.toBe('');
  const found = (JSON.parse(stdout) as { reports: [ReportAudit] }).reports[0];
  return { ...found, code, faults: found.findings.filter(({ level }) => level !== 'note') };
}

const hideIncident = (monitor: string) =>
  sql.rows(
    `update incident set opened_at = opened_at - interval '1 year', resolved_at = resolved_at - interval '1 year'
      where monitor = $1`,
    [monitor],
  );

const paintUp = (monitor: string) =>
  sql.rows("update timeline set state = 'up' where monitor = $1 and at_ms between $2 and $3", [
    monitor,
    times.failed - 10_000,
    times.recovered,
  ]);

/** A finding around the middle of the outage. */
function duringOutage(code: string, level: string, detail: RegExp): unknown {
  const middle = formatTimestamp(Math.round((times.failed + times.recovered) / 2));
  return {
    code,
    level,
    detail: expect.stringMatching(detail),
    from: expect.toSatisfy((from: string) => from < middle),
    to: expect.toSatisfy((to: string) => to > middle),
  };
}

describe('an honest period with a restart and lost regions agrees', () => {
  test.each(['honest', 'planned'])('to the millisecond of its outage: %s', async (monitor) => {
    const { faults, answer, code, reported, recomputed, findings } = await audit(monitor);
    expect([faults, answer, code]).toEqual([[], 'agrees', 0]);
    expect(reported.downMs).toBeGreaterThan(30_000);
    expect(recomputed).toMatchObject({ from: reported.from, downMs: reported.downMs });
    expect(findings.map((one) => one.code)).toContain('time.unmeasured');
  });

  test('and names the failure that no other region could confirm', async () => {
    const { code, stdout, stderr } = await run(await download('lost'));
    expect(stdout).toMatch(/failed in eu; never asked, or no answer: ap, us\n/);
    expect(stdout).toMatch(/cannot show[^]*results of all monitors[^]*\nAGREES: [^;]*$/);
    expect(stderr).toContain(`[${'#'.repeat(30)}] 100 %`);
    expect(code).toBe(0);
  });
});

describe('a composite is recomputed from its members', () => {
  test.each([
    ['both', true],
    ['spared', false],
  ])('and agrees: %s', async (monitor, wasDown) => {
    const { faults, code, reported, recomputed } = await audit(monitor);
    expect([faults, code]).toEqual([[], 0]);
    expect([reported.downMs > 0, recomputed!.downMs > 0]).toEqual([wasDown, wasDown]);
    expect((await run(await download(monitor))).stdout).toMatch(
      /operator's word: composite of [^]*\nAGREES: .* the operator's word\n$/,
    );
  });

  test('which shows an outage that its report hides', async () => {
    await hideIncident('hidden');
    await paintUp('hidden');
    const { answer, faults } = await audit('hidden');
    expect(faults).toContainEqual(duringOutage('outage.no_incident', 'missing', /^honest failed/));
    expect(answer).toBe('missing');
  });
});

test('a report promises no audit of heartbeats, and says whose word a rule is', async () => {
  const body = { name: 'job', type: 'heartbeat', heartbeat: { period: '1h' } };
  const made = await network.api.call('PUT', '/v1/monitors/job', { body });
  expect(made.status, made.text).toBe(200);
  const database = await openDatabase({ url: network.config.databaseUrl });
  onTestFinished(() => database.close());
  const period = { from: formatTimestamp(times.from), to: formatTimestamp(Date.now() + HOUR_MS) };
  const say = (monitor: string) =>
    describeAuditable({ ...network.config, database, clock: Date.now }, [
      { ...period, monitor } as UptimePredicate,
    ]);
  expect(await say('job')).toMatch(/^It rests on heartbeats.* cannot be audited\.$/);
  expect(await say('both')).toMatch(/^It can be audited .* is the sender's word\.$/);
});

test('it takes the PDF and the fingerprint, and refuses another key', async () => {
  const file = `${await download('honest')}.pdf`;
  const query = `monitor=honest&from=${formatTimestamp(times.from)}&to=${formatTimestamp(times.to)}`;
  const headers = { authorization: `Bearer ${await network.token()}` };
  const pdf = await fetch(`${network.api.url}/v1/reports/pdf?${query}`, { headers });
  await writeFile(file, Buffer.from(await pdf.arrayBuffer()));
  const root = JSON.parse(await readFile(keys.rootFile, 'utf8')) as RootFile;
  const right = await run(file, '--root', rootFingerprint(root));
  expect(right.stdout, right.stderr).toContain('AGREES:');
  const wrong = await run(file, '--root', rootFingerprint({ ...root, network: 'other' }));
  expect([wrong.code, wrong.stdout]).toEqual([1, '']);
  expect(wrong.stderr).toContain('signed by another key');
});

test('only the part that is kept is audited, from the middle of the log', async () => {
  // Results expire by the day, and this network is minutes old. The server allows four minutes for clocks.
  const query = `from=${formatTimestamp(times.recovered + 240_000)}&to=${formatTimestamp(times.to)}`;
  const notes = await network.api.get<LogPeriodResource>(`/log/period?${query}`);
  const whole = await audit('honest');
  const period = vi.spyOn(LogClient.prototype, 'period');
  onTestFinished(() => period.mockRestore());
  period.mockResolvedValue({
    ...notes,
    keptFrom: formatTimestamp(times.recovered - LONGEST_ROUND_MS),
  });
  const { faults, recomputed } = await audit('honest');
  expect([faults, recomputed?.from]).toEqual([[], formatTimestamp(times.recovered + 20_000)]);
  expect(recomputed!.batches).toBeLessThan(whole.recomputed!.batches);
  const file = await download('honest');
  expect((await run(file)).stdout).toMatch(/\nAGREES: .* from .*; the rest was not audited\n$/);
  period.mockResolvedValue({ ...notes, keptFrom: formatTimestamp(times.to) });
  expect((await run(file)).stdout).toMatch(
    /\nCANNOT TELL: the server keeps no results from before/,
  );
  period.mockResolvedValue({ ...notes, after: notes.before });
  expect((await run(file)).stdout).toMatch(/\nCANNOT TELL: .* no checkpoint .* after the period/);
});

describe('the audit names a coordinator that', () => {
  test('opens no incident', async () => {
    await hideIncident('no-incident');
    expect(await audit('no-incident')).toMatchObject({
      code: 1,
      answer: 'missing',
      faults: [duringOutage('outage.no_incident', 'missing', /checks failed in ap, eu, us/)],
    });
  });

  test('edits the timeline too', async () => {
    await hideIncident('edited');
    await paintUp('edited');
    const { reported, faults } = await audit('edited');
    expect(reported.downMs).toBe(0);
    expect(faults).toEqual([duringOutage('outage.uncounted', 'missing', /too little downtime/)]);
    const { stdout } = await run(await download('edited'));
    expect(stdout).toMatch(/\nMISSING: the report does not account for 1 outage\n$/);
  });

  test.each(['stopped', 'unasked'])('stops asking, and calls that time up: %s', async (monitor) => {
    await paintUp(monitor);
    const { answer, faults } = await audit(monitor, times.recovered);
    expect(faults).toContainEqual(
      duringOutage('time.unmeasured', 'missing', /no check was decided/),
    );
    expect(answer).toBe('missing');
  });

  test('never asks the other regions, and calls that time not measured', async () => {
    expect(await audit('admitted', times.recovered)).toMatchObject({
      code: 6,
      answer: 'cannot-tell',
      faults: [duringOutage('failure.unasked', 'doubt', /although ap, us signed other checks/)],
    });
  });

  test('rewrites or withholds the failed results', async () => {
    const failed = "monitor = 'edited' and outcome = 'down'";
    const count = await sql.count('result', `${failed} and region = 'eu'`);
    const named = new RegExp(`does not show ${count} results that eu-1 signed`);
    for (const edit of [
      `update result set leaf = replace(leaf, '"down"', '"up"')`,
      'delete from result',
    ]) {
      await sql.rows(`${edit} where ${failed}`);
      const { answer, faults } = await audit('edited');
      expect(faults).toContainEqual(duringOutage('result.withheld', 'doubt', named));
      expect(answer).toBe('cannot-tell');
    }
  });

  test('withholds a batch, or the hash of a result', async () => {
    await sql.rows("delete from batch where agent = 'ap-1' and seq = 9");
    await sql.rows("update batch set leaf_hashes = sha256('') where agent = 'us-1' and seq = 9");
    expect((await audit('honest')).faults.map(({ detail }) => detail)).toEqual(
      expect.arrayContaining([
        'the server does not show 1 logged batch that ap-1 signed',
        'the server does not show 1 logged batch that us-1 signed',
        'the chain of ap-1 lacks 1 batch',
      ]),
    );
  });

  test('shows other leaves than the witnesses saw', async () => {
    const [leaf] = await sql.rows<{ body: Buffer }>('select body from log_entry where idx = 50');
    onTestFinished(async () => {
      await sql.rows('update log_entry set body = $1 where idx = 50', [leaf!.body]);
    });
    await sql.rows(
      'update log_entry set body = (select body from log_entry where idx = 0) where idx = 50',
    );
    const { code, stdout } = await run(await download('honest'));
    expect(stdout).toMatch(/\nCANNOT TELL: the server's leaves are not those of the checkpoint/);
    expect(code).toBe(6);
  });
});

test('packed history gives the same answer', async () => {
  const before = await audit('honest');
  const database = await openDatabase({ url: network.config.databaseUrl });
  onTestFinished(() => database.close());
  const laterMs = times.to + 4 * HOUR_MS;
  await network.fastForwardUntil('rounds and a tile to be packed', async () => {
    await rollUp(database, network.config.retention, laterMs);
    await packDue(database, laterMs);
    return (await sql.count('round_block')) > 0 && (await sql.count('log_leaves')) > 0;
  });
  expect(await audit('honest')).toEqual(before);
});
