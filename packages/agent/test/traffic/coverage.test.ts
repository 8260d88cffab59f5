/** An agent logs each setting that its log gives no effect. */
import { appendFile, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pino } from 'pino';
import { expect, onTestFinished, test } from 'vitest';
import { LogReader } from '../../src/traffic/log-source.ts';
import { byLog, parseSources } from '../../src/traffic/settings.ts';
import { Sums } from '../../src/traffic/sums.ts';

/** Returns a function that appends a line some times, and gives what the agent has logged since. */
async function follow(...settings: object[]) {
  const folder = await mkdtemp(join(tmpdir(), 'tm-coverage-'));
  const path = join(folder, 'access.log');
  await writeFile(path, '');
  const text = JSON.stringify(settings.map((one) => ({ service: 'shop', log: path, ...one })));
  const said: string[] = [];
  const write = (line: string) => void said.push((JSON.parse(line) as { msg: string }).msg);
  const reader = new LogReader({
    sources: byLog(parseSources(text, 'f').logs)[0]!,
    positions: null,
    sums: new Sums(),
    floods: new Map(),
    clock: { now: () => Date.now(), at: (ms) => ms },
    log: pino({}, { write }),
  });
  onTestFinished(async () => {
    await reader.close();
    await rm(folder, { recursive: true });
  });
  await reader.poll(() => false);
  return async (line: string, times = 1) => {
    await appendFile(path, `${line}\n`.repeat(times));
    await reader.poll(() => true);
    return said.splice(0);
  };
}

const COMBINED = '10.0.0.5 - - [21/Dec/2026:07:20:04 +0000] "GET / HTTP/1.1" 200 2 "-" "curl"';
const CANARY = { stage: 'canary', match: { upstream_addr: '10.0.0.7:*' } };

test.each<[object[], string, string]>([
  [
    [{ ban: {} }],
    '{"status":200,"who":"192.0.2.7"}',
    'can ban nobody, because the lines have no client address',
  ],
  [
    [CANARY, {}],
    COMBINED,
    'stage canary of shop gets no requests, because the lines have no field upstream_addr',
  ],
  [
    [CANARY, {}],
    `${COMBINED} upstream_addr=10.0.0.8:80`,
    'no line so far has upstream_addr 10.0.0.7:*',
  ],
  [[{}, CANARY], COMBINED, 'an earlier entry of its log has no `match`'],
  [
    [{ ...CANARY, format: '$status $a $upstream_addr' }],
    '200 x 10.0.0.7:80',
    'put $a in double quotes',
  ],
  [[{ fields: { duration: 'took' } }], '{"status":200}', 'fields.duration of shop matches nothing'],
  [[{ trustedProxies: ['10.0.0.0/8'] }], COMBINED, 'the log names no forwarded address'],
  [
    [{ trustedProxies: ['192.0.2.0/24'] }],
    COMBINED,
    'no request so far came from one of its addresses',
  ],
  [[{}], `${COMBINED} 0.023 0.000`, 'the largest of fields 1 and 2 after the standard ones'],
  [[{}], `${COMBINED} "21.18"`, 'no latency is taken from field 1'],
])('%j on %s says once: %s', async (settings, line, message) => {
  const add = await follow(...settings);
  expect(await add(line, 100)).toEqual([expect.stringContaining(message)]);
  expect(await add(line)).toEqual([]);
});

test('says nothing about settings that work, and says when one begins to', async () => {
  const add = await follow(CANARY, { ban: {}, trustedProxies: ['10.0.0.0/8'] });
  expect(await add(`${COMBINED} rt=0.012 xff="203.0.113.9"`)).toHaveLength(1);
  expect(await add(`${COMBINED} rt=0.012 upstream_addr=10.0.0.7:80`, 200)).toEqual([
    'a setting has taken effect',
  ]);
});
