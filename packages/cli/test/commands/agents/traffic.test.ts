/** `traffic test`, without a server. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { EXIT } from '../../../src/platform/exit.ts';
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
  expect(stdout).toMatch(/^Source +shop, stable: 2 requests$/m);
  expect(stdout).toMatch(/^Problem +stage canary of shop gets no requests/m);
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
