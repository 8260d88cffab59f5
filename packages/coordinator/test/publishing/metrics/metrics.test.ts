/** `/metrics` is accurate, bounded in cardinality and valid for Prometheus. */
import { formatTimestamp, type CreatedToken, type Result } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, describe, expect, test } from 'vitest';
import { testNetwork } from '../../support/network.ts';
import { promtoolCheck } from '../../support/promtool.ts';
import { insertSpans } from '../../support/timeline.ts';

const CPU_BEFORE = process.cpuUsage();

const network = await testNetwork();
afterAll(() => network.close());
await network.start();
beforeEach(() => network.showLogsOnFailure());

async function scrape(): Promise<string> {
  const { status, text } = await network.api.call('GET', '/metrics');
  expect(status).toBe(200);
  return text;
}

/** The value of one series, matched with its literal labels; null if absent. */
async function read(series: string): Promise<number | null> {
  const line = (await scrape()).split('\n').find((text) => text.startsWith(`${series} `));
  return line === undefined ? null : Number(line.slice(series.length + 1));
}

const reads = (series: string, value: number | null) =>
  until(`${series} to be ${value}`, async () => (await read(series)) === value);

const seenOverTls: NonNullable<Result['response']> = {
  address: '192.0.2.1',
  addresses: ['192.0.2.1'],
  family: 4,
  httpVersion: '1.1',
  status: 503,
  headers: { 'content-length': '97' },
  bodyBytes: 120,
  bodySha256: null,
  redirects: ['https://shown.example/'],
  certificates: [
    { sha256: 'a'.repeat(64), notAfter: formatTimestamp(Date.UTC(2031, 0, 2)) },
    { sha256: 'b'.repeat(64), notAfter: formatTimestamp(Date.UTC(2030, 0, 1)) },
    // An extra certificate for old clients, common in chains. Verifying clients ignore it.
    { sha256: 'c'.repeat(64), notAfter: formatTimestamp(Date.UTC(2021, 8, 30)) },
  ],
  tlsVersion: 'TLSv1.3',
  tlsCipher: null,
  tlsVerified: true,
  dns: null,
  icmp: null,
  failedAssertions: [],
};

describe('a monitor’s metrics', () => {
  test('have the longest times of a busy agent’s probe, and count it', async () => {
    const findings = [{ code: 'mistimed', detail: '', values: { us: ['200000 0 0 0 200000 0'] } }];
    network.behave('stalled', (job, agent) => [
      { ...agent.resultOf(job), v: 2, warnings: [], timeoutMs: 1_000, findings },
    ]);
    await network.api.create('stalled');
    const eu = 'monitor="stalled",region="eu"';
    await reads(`probe_duration_seconds{${eu}}`, 0.212);
    expect(await read(`probe_http_duration_seconds{${eu},phase="processing"}`)).toBeGreaterThan(
      0.2,
    );
    await expect.poll(() => read('trustmonitor_results_busy_total')).toBeGreaterThan(0);
  });

  test('show each region’s latest probe, as blackbox_exporter does', async () => {
    network.behave('shown', (job, agent) => {
      if (job.region === 'ap') return 'up';
      if (job.region === 'us') return 'abstain';
      return [agent.resultOf(job, { outcome: 'down', response: seenOverTls })];
    });
    await network.api.create('shown');
    const eu = 'monitor="shown",region="eu"';
    await reads(`probe_success{${eu}}`, 0);
    await reads('probe_success{monitor="shown",region="ap"}', 1);
    await reads('probe_success{monitor="shown",region="us"}', null);
    expect(await read(`probe_failure_info{${eu},class="server_error"}`)).toBe(1);
    expect(await read(`probe_duration_seconds{${eu}}`)).toBe(0.012);
    expect(await read(`probe_http_status_code{${eu}}`)).toBe(503);
    expect(await read(`probe_http_duration_seconds{${eu},phase="processing"}`)).toBe(0.01);
    expect(await read(`probe_http_duration_seconds{${eu},phase="tls"}`)).toBeNull();
    expect(await read(`probe_ssl_earliest_cert_expiry{${eu}}`)).toBe(Date.UTC(2021, 8, 30) / 1_000);
    expect(await read(`probe_ssl_last_chain_expiry_timestamp_seconds{${eu}}`)).toBe(
      Date.UTC(2030, 0, 1) / 1_000,
    );
    expect(await read(`probe_http_version{${eu}}`)).toBe(1.1);
    expect(await read(`probe_http_redirects{${eu}}`)).toBe(1);
    expect(await read(`probe_http_content_length{${eu}}`)).toBe(97);
    expect(await read(`probe_tls_version_info{${eu},version="TLS 1.3"}`)).toBe(1);
    // Counted when the round is decided, after its results arrive.
    await expect.poll(() => read('trustmonitor_votes_total{outcome="down"}')).toBeGreaterThan(0);

    network.voteAll('shown', 'up');
    await reads(`probe_success{${eu}}`, 1);
    expect(await read(`probe_failure_info{${eu},class="server_error"}`)).toBeNull();
  });

  test('have its name, type, group and labels, and each step of a journey', async () => {
    network.behave('order', (job, agent) => {
      const result = agent.resultOf(job);
      const step = {
        name: 'pay',
        outcome: 'up',
        timeoutMs: 1_000,
        status: 201,
        failure: null,
      } as const;
      const steps = [{ ...step, phases: result.phases }];
      return [{ ...result, v: 2, warnings: [], timeoutMs: 1_000, steps }];
    });
    const labels = { 'on-call': 'a', on_call: 'b', prod: '' };
    await network.api.create('order', { name: 'An "order"', group: 'Shop', labels });
    const described = 'monitor="order",name="An \\"order\\"",type="http",group="Shop"';
    const own = 'label_on_call="b",label_prod="true",label_on_call_conflict1="a"';
    await reads(`trustmonitor_monitor_info{${described},${own}}`, 1);
    const step = '{monitor="order",region="eu",step="pay",position="1"}';
    await reads(`trustmonitor_step_success${step}`, 1);
    expect(await read(`trustmonitor_step_duration_seconds${step}`)).toBe(0.012);
    expect(await read(`trustmonitor_step_http_status_code${step}`)).toBe(201);
  });

  test('have no response time with expect: down', async () => {
    network.voteAll('closed', 'up');
    const closed = {
      type: 'tcp',
      url: undefined,
      host: 'db.example',
      port: 1,
      expect: 'down',
    } as const;
    await network.api.create('closed', closed);
    await reads('probe_success{monitor="closed",region="eu"}', 1);
    expect(await read('probe_duration_seconds{monitor="closed",region="eu"}')).toBeNull();
  });

  test('are offered as Uptime Kuma’s, with the token as a password', async () => {
    network.behave('kuma', (job, agent) => [
      agent.resultOf(job, { response: { ...seenOverTls, status: 200 } }),
    ]);
    await network.api.create('kuma', { name: 'Shop "EU"', labels: { 'on-call': 'ops' } });
    const asked = { body: { name: 'home', scopes: ['read'] } };
    const { token } = (await network.api.call<CreatedToken>('POST', '/v1/tokens', asked)).body;
    const get = (path: string, password: string) =>
      network.api.call('GET', path, {
        headers: { authorization: `Basic ${btoa(`:${password}`)}` },
      });
    const series = async () => {
      const { text } = await get('/kuma/metrics', token);
      const lines = [...text.matchAll(/^(\w+)\{oncall="ops",.*\} (\S+)$/gm)];
      return Object.fromEntries(lines.map(([, name = '', value]) => [name, Number(value)]));
    };
    await expect.poll(series).toMatchObject({
      monitor_status: 1,
      monitor_response_time: 12,
      monitor_cert_is_valid: 1,
      monitor_cert_days_remaining: Math.floor((Date.UTC(2030, 0, 1) - Date.now()) / 86_400_000),
    });
    const { text } = await get('/kuma/metrics', token);
    expect(text).toMatch(/^app_version\{version="[^"]+",major="\d+",minor="\d+",patch="\d+"\} 1$/m);
    expect(text).toMatch(
      /monitor_id="\d+",monitor_name="Shop \\"EU\\"",monitor_type="http",monitor_url="http[^"]+",monitor_hostname="null",monitor_port="null"/,
    );
    expect((await get('/kuma/metrics', 'wrong')).status).toBe(401);
    expect((await get('/kuma/metrics', '')).status).toBe(401);
    expect((await get('/v1/monitors', token)).status).toBe(401);

    network.voteAll('kuma', 'down');
    await expect.poll(series).toMatchObject({ monitor_status: 0, monitor_response_time: -1 });
    network.voteAll('kuma', 'up');
    await expect.poll(series).toMatchObject({ monitor_status: 1 });
  });

  test('disappear when it is deleted', async () => {
    network.voteAll('passing', 'up');
    await network.api.create('passing');
    await reads('probe_success{monitor="passing",region="eu"}', 1);
    const { status } = await network.api.call('DELETE', '/v1/monitors/passing', {
      headers: { 'if-match': '*' },
    });
    expect(status).toBe(204);
    await until('its series to go', async () => !(await scrape()).includes('passing'));
  });

  test('follow its incident', async () => {
    network.voteAll('counted', 'up');
    await network.api.create('counted');
    await reads('trustmonitor_monitor_verdict_info{monitor="counted",verdict="up"}', 1);
    const before = (await read('trustmonitor_incidents_open')) ?? 0;
    network.voteAll('counted', 'down');
    await reads('trustmonitor_monitor_verdict_info{monitor="counted",verdict="down"}', 1);
    await reads('trustmonitor_incidents_open', before + 1);
    expect(await read('trustmonitor_monitors{verdict="down"}')).toBe(1);
    expect(await read('trustmonitor_rounds_total{verdict="down"}')).toBeGreaterThanOrEqual(2);
    network.voteAll('counted', 'up');
    await reads('trustmonitor_incidents_open', before);
  });
});

test('the monitor limit is enforced, and omitted monitors are counted', async () => {
  await network.api.create('aaa-first');
  network.voteAll('aaa-first', 'up');
  const running = network.coordinator;
  await network.stop(running);
  await network.start({ metrics: { isPublic: true, monitors: 1 } });
  await reads('probe_success{monitor="aaa-first",region="eu"}', 1);
  const text = await scrape();
  expect(text.match(/monitor="(?!aaa-first)[^"]+"/g)).toBeNull();
  expect(await read('trustmonitor_metrics_monitors_omitted')).toBeGreaterThan(0);
  expect((await network.api.as(null).call('GET', '/metrics')).status).toBe(200);
  await network.restart();
});

test('the monitor limit holds for all coordinators together', async () => {
  const limited = { metrics: { isPublic: true, monitors: 2 } };
  const ids = Array.from({ length: 12 }, (_, i) => `aa-${10 + i}`);
  for (const id of ids) await network.api.create(id, { interval: '1d' });
  await network.stop();
  const both = [await network.start(limited), await network.start(limited)];
  const listShown = async (): Promise<string[] | null> => {
    const texts = await Promise.all(
      both.map(async ({ url }) => (await fetch(`${url}/metrics`)).text()),
    );
    if (!texts.every((text) => text.includes('\ntrustmonitor_shards_held 8\n'))) return null;
    return [...texts.join('').matchAll(/verdict_info\{monitor="([^"]+)/g)]
      .map(([, id]) => id!)
      .toSorted();
  };
  await expect.poll(listShown).toEqual(ids.slice(0, 2));
  for (const id of ids) await network.api.call('DELETE', `/v1/monitors/${id}`);
  for (const one of both) await network.stop(one);
  await network.start();
});

test('Uptime Kuma’s windows have the uptime and mean latency of a day, a month and a year', async () => {
  network.voteAll('aged', 'abstain');
  await network.api.create('aged', { name: 'Aged', labels: { bare: '' } });
  const history = [
    ['hour', '5 hours', 900, 100, 10_000],
    ['day', '10 days', 700, 300, 30_000],
    ['day', '200 days', 400, 1_600, 80_000],
    ['day', '400 days', 0, 9_000, 900_000],
  ] as const;
  for (const [level, age, upMs, downMs, us] of history) {
    const at = `date_bin('1 ${level}', now() - interval '${age}', 'epoch')`;
    const atMs = Date.now() - Number.parseInt(age) * (level === 'day' ? 24 : 1) * 3_600_000;
    await insertSpans(network.sql, 'aged', [
      ['up', atMs - upMs, atMs],
      ['down', atMs, atMs + downMs],
    ]);
    await network.sql.rows(
      `insert into rollup_${level} values ('aged', 'eu', ${at}, 1, 1, 0, 0, null, ${us}, '{1}', '{1}')`,
    );
  }
  // The windows are cached.
  await network.restart();
  const { text } = await network.api.call('GET', '/kuma/metrics');
  const series = [...text.matchAll(/^(\w+)\{bare="bare",.*,window="(\w+)"\} (\S+)$/gm)];
  expect(series.map((match) => match.slice(1).join(' '))).toEqual([
    'monitor_uptime_ratio 1d 0.9',
    'monitor_uptime_ratio 30d 0.8',
    'monitor_uptime_ratio 365d 0.5',
    'monitor_response_time_seconds 1d 0.01',
    'monitor_response_time_seconds 30d 0.02',
    'monitor_response_time_seconds 365d 0.04',
  ]);
});

test('scraping requires a token with full read scope', async () => {
  const narrow = { name: 'narrow', scopes: ['monitors:read'] };
  const wide = { name: 'wide', scopes: ['read'] };
  const tokenOf = async (body: object) =>
    (await network.api.call<CreatedToken>('POST', '/v1/tokens', { body })).body.token;
  expect((await network.api.as(null).call('GET', '/metrics')).status).toBe(401);
  const as = async (body: object) => network.api.as(await tokenOf(body)).call('GET', '/metrics');
  expect((await as(narrow)).status).toBe(403);
  const headers = {
    authorization: `Basic ${btoa(`:${await tokenOf({ ...narrow, name: 'kuma' })}`)}`,
  };
  expect((await network.api.call('GET', '/kuma/metrics', { headers })).status).toBe(403);
  expect(await as(wide)).toMatchObject({
    status: 200,
    type: 'text/plain; version=0.0.4; charset=utf-8',
  });
});

test('agents are counted by region', async () => {
  await network.agent('eu-1').beat({ skewMs: 1_500, spooledBatches: 3 });
  await reads('trustmonitor_agents_alive{region="eu"}', 1);
  expect(await read('trustmonitor_agents_enrolled{region="ap"}')).toBe(1);
  expect(await read('trustmonitor_agent_clock_skew_seconds{agent="eu-1",region="eu"}')).toBe(1.5);
  expect(await read('trustmonitor_agent_spooled_batches{agent="eu-1",region="eu"}')).toBe(3);
});

test('the exposition has consistent histograms and unique series', async () => {
  network.voteAll('measured', 'up');
  await network.api.create('measured');
  await reads('probe_success{monitor="measured",region="eu"}', 1);
  const text = await scrape();
  const lines = text.split('\n').filter((line) => line !== '' && !line.startsWith('#'));
  const series = lines.map((line) => line.slice(0, line.lastIndexOf(' ')));
  expect(series.toSorted()).toEqual([...new Set(series)].toSorted());
  const lateness = lines.filter((line) => line.startsWith('trustmonitor_round_lateness_seconds_'));
  const values = lateness.map((line) => Number(line.split(' ').at(-1)));
  const buckets = values.slice(0, -2);
  expect(buckets).toEqual(buckets.toSorted((a, b) => a - b));
  expect(values.at(-1)).toBe(buckets.at(-1));
  expect(values.at(-1)).toBeGreaterThan(0);
  expect(text).toContain('process_resident_memory_bytes');
  // Counted from the start of the process, not from its first scrape.
  const cpuSeconds = Number(/^process_cpu_user_seconds_total (.+)$/m.exec(text)?.[1]);
  expect(cpuSeconds).toBeGreaterThanOrEqual(CPU_BEFORE.user / 1e6 - 0.001);
});

test('the exposition passes promtool', { tags: 'scenario' }, async ({ skip }) => {
  network.voteAll('judged', 'up');
  await network.api.create('judged');
  await reads('probe_success{monitor="judged",region="eu"}', 1);
  const complaints = promtoolCheck(await scrape());
  skip(complaints === null, 'promtool is not installed (Debian package prometheus)');
  expect(complaints).toBe('');
});
