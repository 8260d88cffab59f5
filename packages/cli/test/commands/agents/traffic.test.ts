/** `traffic test`, without a server. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { EXIT } from '../../../../cli-base/src/exit.ts';
import { scratchFolder, tm } from '../../support/harness.ts';

const line = (status: number, rest: string, agent = 'curl'): string =>
  `203.0.113.9 - - [29/Dec/2026:22:50:01 +0000] "GET /cart?a HTTP/1.1" ${status} 2 "-" "${agent}"${rest}\n`;

async function saved(name: string, content: string | Buffer): Promise<string> {
  const path = join(await scratchFolder(), name);
  await writeFile(path, content);
  return path;
}

const json = async (...args: string[]): Promise<unknown> =>
  JSON.parse((await tm(['traffic', 'test', '--json', ...args])).stdout);

const LOG = `${line(200, ' 0.020')}${line(502, ' 0.412')}oops\u001b[2J\n${line(200, ' 9.000', 'TrustMonitor/1')}`;

test('shows lines as they are understood, the totals, and what is missing', async () => {
  const { code, stdout } = await tm(['traffic', 'test', await saved('access.log', LOG)]);
  expect(code).toBe(EXIT.ok);
  expect(stdout).toMatch(/^ +2 {2}2026-12-29 22:50:01Z {2}203\.0\.113\.9 +502 +412 ms {2}\/cart$/m);
  expect(stdout).toMatch(/^Requests +2, with 1 error and 0 client errors; not counted: 1 check/m);
  expect(stdout).toMatch(/^ {2}line 3 +oops\uFFFD/m);
  expect(stdout).toMatch(/^Latency +p50 20 ms, p95 412 ms, p99 412 ms$/m);
  expect(stdout).toMatch(/^Canaries +the lines have no field upstream_addr/m);
  expect(stdout).toMatch(/^Note +the latency is taken from field 1 /m);
});

test.each([
  ['access.log', `\uFEFF${LOG.replaceAll('\n', '\r\n').trimEnd()}`],
  ['access.log.1.gz', gzipSync(LOG)],
])('prints JSON for %s', async (name, content) => {
  expect(await json(await saved(name, content))).toMatchObject({
    requests: 2,
    unread: 1,
    p99Ms: 412,
  });
});

test('has no p99 without a latency, and reads a format exactly', async () => {
  const ratio = await saved('access.log', line(200, ' "21.18"'));
  expect(await json(ratio)).toMatchObject({ requests: 1, unread: 0, p99Ms: null });
  const own = await saved('access.log', '200 12000\n');
  expect((await tm(['traffic', 'test', own])).code).toBe(EXIT.failed);
  expect(await json(own, '--format', 'LogFormat "%>s %D" short')).toMatchObject({
    p99Ms: 12,
    missing: { latency: null, bans: expect.stringContaining('no client address') },
  });
});

test('fails for a traffic file with a setting that matches nothing', async () => {
  const log = await saved('access.log', LOG);
  const sources = [
    { service: 'shop', stage: 'canary', log, match: { upstream_addr: 'a' } },
    { service: 'shop', log },
  ];
  const { code, stdout } = await tm([
    'traffic',
    'test',
    await saved('traffic.yaml', JSON.stringify(sources)),
  ]);
  expect(code).toBe(EXIT.failed);
  expect(stdout).toMatch(/^Stage +shop, stable: 2 requests$/m);
  expect(stdout).toMatch(/^Problem +stage canary of shop gets no requests/m);
});

async function trySources(...sources: object[]) {
  const text = JSON.stringify(sources.map((one) => ({ service: 'shop', ...one })));
  return tm(['traffic', 'test', await saved('traffic.yaml', text)]);
}

const COMBINED =
  '$remote_addr - $remote_user [$time_local] "$request" $status $body_bytes_sent "$http_referer" "$http_user_agent"';

test('gives one reason why a field of ingress-nginx cannot be matched, and its remedy works', async () => {
  const match = { upstream_addr: '10.0.0.7:*' };
  const ingress = async (q: string) => ({
    log: await saved('a.log', line(200, ` 80 0.012 [${q}shop${q}] 10.0.0.7:80 200 ${q}ab${q}`)),
    format: `${COMBINED} $request_length $request_time [${q}$proxy_upstream_name${q}] $upstream_addr $upstream_status ${q}$req_id${q}`,
    match,
  });
  const bare = await ingress('');
  for (const [source, reason] of [
    [bare, 'put $proxy_upstream_name and $req_id in double quotes'],
    [{ log: bare.log, match }, 'no field upstream_addr by name: give their `format`'],
  ] as const) {
    const { stdout } = await trySources(source);
    const saying = expect.stringContaining(reason);
    expect(stdout.match(/^(?:Canaries|Problem) .*/gm)).toEqual([saying, saying]);
  }
  expect(await trySources(await ingress('"'))).toMatchObject({
    code: EXIT.ok,
    stdout: expect.stringContaining('`match` can use upstream_addr'),
  });
});

test('a missing log, a value that no line has and a missing ban helper are each a problem', async () => {
  const log = await saved('access.log', line(200, ' up=a'));
  const { code, stdout } = await trySources(
    { log: `${log}.missing` },
    { log, match: { up: 'b' }, ban: { mode: 'enforce', helper: `${log}.sock` } },
  );
  expect(code).toBe(EXIT.failed);
  expect(stdout.match(/^Problem .*/gm)).toEqual([
    expect.stringContaining('there is no such file'),
    expect.stringContaining('no line so far has up b'),
    expect.stringContaining('is not the socket of a ban helper'),
  ]);
});

test.each([
  [' soon 7', 'differs from the format at $request_time'],
  [' 0.020 7 "more"', 'goes on after the end of the format'],
])('fails if many lines end in%s, and says where the first differs', async (rest, where) => {
  const log = await saved('access.log', line(200, ' 0.020 7') + line(200, rest).repeat(9));
  const format = `${COMBINED} $request_time $pid`;
  const { code, stdout } = await tm(['traffic', 'test', log, '--format', format]);
  expect(code).toBe(EXIT.failed);
  expect(stdout).toContain(`9 of 10 lines cannot be read: line 2 ${where}`);
  expect(stdout).not.toContain('--format');
});

test('says what is wrong with a file or a format', async () => {
  const wide = await saved('access.log', Buffer.from(`\uFEFF${LOG}`, 'utf16le'));
  for (const [message, ...args] of [
    ['there is no such file', `${wide}.missing`],
    ['it is UTF-16', wide],
    ['carriage return', await saved('access.log', LOG.replaceAll('\n', '\r'))],
    ['cannot be read', await saved('a.gz', LOG)],
    ['the format cannot be used: it has no status', wide, '--format', 'timed'],
  ]) {
    const { code, stderr } = await tm(['traffic', 'test', ...args]);
    expect([code, stderr]).toEqual([EXIT.usage, expect.stringContaining(message!)]);
  }
});
