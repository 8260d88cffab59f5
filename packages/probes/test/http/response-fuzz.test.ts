/** The reader of HTTP/1 responses, on drawn bytes that are cut in drawn places. */
import { INPUT_LIMITS } from '@trustmonitor/protocol';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { isLongRun } from '../../../../test/support/long-run.ts';
import { ProbeFailure } from '../../src/failure.ts';
import type { ResponseHead } from '../../src/http/response-head.ts';
import { ResponseReader } from '../../src/http/response-reader.ts';

const RUNS = { numRuns: isLongRun ? 50_000 : 500 };
const HEAD_BYTES = INPUT_LIMITS['header-bytes'].value;

/** The pieces take their `sizes` in turn. An error other than a probe's failure is thrown. */
function read(text: string, sizes: readonly number[] = [Infinity]) {
  const bytes = Buffer.from(text, 'latin1');
  const seen = { head: null as ResponseHead | null, body: '', warnings: new Set<string>() };
  const reader = new ResponseReader('GET', {
    warn: (code, detail) => seen.warnings.add(`${code}: ${detail}`),
    onHead(head) {
      seen.head = head;
      return true;
    },
    onContent(chunk) {
      seen.body += chunk.toString('latin1');
      return true;
    },
  });
  try {
    let isComplete = false;
    for (let at = 0, i = 0; at < bytes.length && !isComplete; i++) {
      const piece = bytes.subarray(at, at + sizes[i % sizes.length]!);
      isComplete = reader.feed(piece);
      at += piece.length;
    }
    return { ...seen, outcome: isComplete || reader.end(false) ? 'complete' : 'cut off' };
  } catch (error) {
    if (!(error instanceof ProbeFailure)) throw error;
    return { ...seen, outcome: 'refused' };
  }
}

const cuts = fc.array(fc.integer({ min: 1, max: 20 }), { minLength: 1 });
const byte = fc.nat(255).map((code) => String.fromCharCode(code));

const valid = fc
  .record({
    interim: fc.nat(3),
    status: fc.constantFrom(200, 404, 503),
    headers: fc.dictionary(fc.stringMatching(/^x-[a-z]{1,8}$/), fc.stringMatching(/^[!-~]{0,20}$/)),
    chunks: fc.array(fc.string({ unit: byte, minLength: 1, maxLength: 40 })),
    framing: fc.constantFrom('length', 'chunked', 'close'),
  })
  .map(({ interim, status, headers, chunks, framing }) => {
    const body = chunks.join('');
    const framed = chunks.map((one) => `${one.length.toString(16)};a=b\r\n${one}\r\n`).join('');
    const rest = {
      length: `content-length: ${body.length}\r\n\r\n${body}`,
      chunked: `transfer-encoding: chunked\r\n\r\n${framed}0\r\nx-sum: 1\r\n\r\n`,
      close: `\r\n${body}`,
    }[framing];
    const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
    const hints = 'HTTP/1.1 103 Early Hints\r\n\r\n'.repeat(interim);
    return {
      status,
      headers,
      body,
      text: `${hints}HTTP/1.1 ${status} A\r\n${lines.join('')}${rest}`,
    };
  });

const TOKENS =
  '\r\n|\n|\n\n|\r| |\t|:|0|5|-1|ffffffffffff|\0|http|ICY |HTTP/1.1 200 OK\r\n|HTTP/1.1 100\r\n\r\n|content-length: |transfer-encoding: chunked\r\n|location: ';
const noise = fc.string({ unit: fc.oneof(fc.constantFrom(...TOKENS.split('|')), byte) });
const damaged = fc
  .tuple(valid, fc.nat(), fc.nat(8), noise)
  .map(([{ text }, place, lost, added]) => {
    const at = place % text.length;
    return text.slice(0, at) + added + text.slice(at + lost);
  });

test('a valid response is read as it was written', async () => {
  await fc.assert(
    fc.property(valid, cuts, ({ text, status, headers, body }, sizes) => {
      const { head, ...rest } = read(text, sizes);
      expect(rest).toEqual({ outcome: 'complete', body, warnings: new Set() });
      expect(head?.status).toBe(status);
      expect(Object.fromEntries(head?.headers ?? [])).toMatchObject(headers);
    }),
    RUNS,
  );
});

test('any bytes are read or refused, and alike however they are cut', async () => {
  await fc.assert(
    fc.property(fc.oneof(damaged, noise), cuts, (text, sizes) => {
      expect(read(text, sizes)).toEqual(read(text));
    }),
    { ...RUNS, examples: [['a\n\nand more', [1]]] },
  );
});

test.each([
  ['one header', 'a'],
  ['folded lines', '\r\n a'],
  ['repeated headers', '\r\nx: a'],
  ['control characters', '\u0001'],
  ['spaces', ' '],
])('a head of %s may fill the limit, whatever follows it', (_, unit) => {
  const [start, end] = ['HTTP/1.1 200 OK\r\nx: ', '\r\n\r\n'];
  const count = Math.floor((HEAD_BYTES - start.length - end.length) / unit.length);
  const respond = (units: number) =>
    `\n${start}${unit.repeat(units - 1)}${end}${'b'.repeat(5_000)}`;
  for (const sizes of [[Infinity], [7]]) {
    expect(read(respond(count), sizes).outcome).toBe('complete');
    expect(read(respond(count + 2), sizes).outcome).toBe('refused');
  }
});

test('interim responses count only with their own bytes', () => {
  const text = `${'HTTP/1.1 102\r\n\r\n'.repeat(100)}HTTP/1.1 200\r\n\r\n${'b'.repeat(5_000)}`;
  expect(read(text).outcome).toBe('complete');
});
