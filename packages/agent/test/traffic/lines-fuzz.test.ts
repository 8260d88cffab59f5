/** The readers of access logs, on drawn lines. Clients write a part of each. */
import { appendFile, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { INPUT_LIMITS } from '@trustmonitor/protocol';
import * as fc from 'fast-check';
import { describe, expect, onTestFinished, test } from 'vitest';
import { isLongRun } from '../../../../test/support/long-run.ts';
import { Tail } from '../../src/traffic/follow/tail.ts';
import type { LineReader } from '../../src/traffic/lines/request.ts';
import { readerOf } from '../../src/traffic/settings.ts';

const RUNS = { numRuns: isLongRun ? 20_000 : 200 };

const START = '$remote_addr - $remote_user [$time_local] "$request" $status $body_bytes_sent';
const COMBINED = `${START} "$http_referer" "$http_user_agent" $request_time`;
const JSON_LINE =
  '{"time_local":"$time_local","remote_addr":"$remote_addr","request":"$request","status":$status,"agent":"$http_user_agent","request_time":$request_time}';
const BARS = '$remote_addr|$time_local|$status|$request_time|$request';

const TOKENS = ['"', '\\', '\\"', ' ', '[', ']', '{', '}', ':', ',', '|', '0', '.', ': ', '":'];
const noise = fc.string({
  unit: fc.oneof(fc.constantFrom(...TOKENS), fc.string({ maxLength: 1 })),
});

interface Drawn {
  readonly status: number;
  readonly path: string;
  readonly client: string;
}

const drawn = fc.record({
  status: fc.integer({ min: 200, max: 599 }),
  path: fc.stringMatching(/^\/[a-z]{0,8}$/),
  client: noise,
});

/** As nginx does without `escape=json`. */
function writeLine(format: string, { status, path, client }: Drawn): string {
  const escaped = client.replaceAll('\\', '\\x5C').replaceAll('"', '\\x22');
  const values: Record<string, string> = {
    $remote_addr: '192.0.2.7',
    $time_local: '21/Dec/2026:07:20:04 +0000',
    $request: `GET ${path}?${escaped} HTTP/1.1`,
    $status: String(status),
    $body_bytes_sent: '2',
    $request_time: '0.012',
  };
  return format.replace(/\$\w+/g, (name) => values[name] ?? (escaped || '-'));
}

/** Some fields are read only when they are asked for. */
function readAll(read: LineReader, line: string) {
  const request = read(line);
  if (request === null) return null;
  const { atMs, status, durationUs, address, forwardedFor, path, userAgent } = request;
  const host = request.field('host');
  return { atMs, status, durationUs, address, forwardedFor, path, userAgent, host };
}

function expectSane(read: LineReader, line: string): void {
  const { status = 0, atMs, durationUs } = readAll(read, line) ?? {};
  expect(Number.isInteger(status) && status >= 0 && status < 1_000).toBe(true);
  expect([atMs ?? 0, durationUs ?? 0].every(Number.isFinite)).toBe(true);
}

describe.each([
  ['detected combined', COMBINED, {}],
  ['detected JSON', JSON_LINE, {}],
  ['given combined', COMBINED, { format: COMBINED }],
  ['given JSON', JSON_LINE, { format: JSON_LINE }],
  ['given bars', BARS, { format: BARS }],
])('%s', (_, format, source) => {
  const read = readerOf([source]);

  test('a line is read as it was written', async () => {
    await fc.assert(
      fc.property(drawn, (request) => {
        expect(readAll(read, writeLine(format, request))).toMatchObject({
          atMs: Date.parse('2026-12-21T07:20:04Z'),
          status: request.status,
          durationUs: 12_000,
          path: request.path,
        });
      }),
      RUNS,
    );
  });

  test('a damaged line is a possible request, or none', async () => {
    await fc.assert(
      fc.property(drawn, fc.nat(), fc.nat(8), noise, (request, place, lost, added) => {
        const line = writeLine(format, request);
        const at = place % line.length;
        expectSane(read, line.slice(0, at) + added + line.slice(at + lost));
      }),
      RUNS,
    );
  });

  test.each(isLongRun ? TOKENS : [' ', '}', '\\"', '0'])(
    'a run of %j may fill the limit',
    (unit) => {
      const line = writeLine(format, { status: 200, path: '/', client: '' });
      const run = unit.repeat((INPUT_LIMITS['log-line-bytes'].value - line.length) / unit.length);
      for (const { index } of line.matchAll(/^|GET|200|0\.012|$/g)) {
        expectSane(read, line.slice(0, index) + run + line.slice(index));
        expectSane(read, `${line.slice(0, index)}${run}x`);
      }
    },
  );
});

test.each(['ts', 'request_time', 'agent', 'host'])('the JSON of %s may be deep', (key) => {
  const line = `{"status":200,"${key}":${'['.repeat(100_000)}${']'.repeat(100_000)}}`;
  expect(readAll(readerOf([{}]), line)?.status).toBe(200);
});

test('a log gives the same lines however its writes are cut', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'tm-lines-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const [path, buffer] = [join(folder, 'log'), Buffer.alloc(16)];
  const line = fc.string({ unit: fc.constantFrom('a', 'é', '😀'), maxLength: 12 });
  const property = fc.property(fc.array(line), fc.nat(40), async (lines, size) => {
    const bytes = Buffer.from(lines.map((one) => `${one}\n`).join(''));
    await writeFile(path, '');
    const tail = await Tail.open(path, 'start');
    let seen = '';
    for (let at = 0; at < bytes.length; at += size + 1) {
      await appendFile(path, bytes.subarray(at, at + size + 1));
      while ((await tail.read(buffer, (text) => (seen += text ?? 'too long\n'))) === 'more');
    }
    await tail.close();
    const wanted = lines.map((one) => (Buffer.byteLength(one) < buffer.length ? one : 'too long'));
    expect(seen.split('\n')).toEqual([...wanted, '']);
  });
  await fc.assert(property, { numRuns: RUNS.numRuns / 10 });
});
