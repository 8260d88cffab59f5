/** A compressed body that is the same as the last one gives what decompressing it gives. */
import { hash, randomBytes, randomUUID } from 'node:crypto';
import { brotliCompressSync, gzipSync } from 'node:zlib';
import { expect, test, vi } from 'vitest';
import { ContentCollector, type ContentPlan } from '../../src/http/content.ts';

const PAGE = Buffer.from(randomBytes(20_000).toString('hex'));
const GZIP = gzipSync(PAGE);

async function read(url: string, body: Buffer, plan: Partial<ContentPlan> = {}) {
  const warnings: string[] = [];
  const warn = (_: string, detail: string) => void warnings.push(detail);
  const usual = { maxBytes: 1e6, keepBytes: 0, isJudged: false, codings: ['gzip'] };
  const collector = new ContentCollector({ ...usual, url, warn, ...plan });
  const decompress = vi.spyOn(collector as unknown as { decompress(): unknown }, 'decompress');
  collector.add(body);
  const content = await collector
    .finish()
    .then(({ kept, ...rest }) => ({ ...rest, kept: kept?.toString() }), String);
  return { result: { content, warnings }, isDecompressed: decompress.mock.calls.length > 0 };
}

const damaged = (at: number): Buffer => Buffer.from(GZIP).fill(0xff, at, at + 4);

test('only a body that differs, or that is read, is decompressed', async () => {
  const url = randomUUID();
  await read(url, GZIP);
  expect(await read(url, GZIP)).toMatchObject({
    result: { content: { bytes: PAGE.length, sha256: hash('sha256', PAGE) } },
    isDecompressed: false,
  });
  const next = gzipSync('another page');
  expect((await read(url, next)).isDecompressed).toBe(true);
  await read(url, next);
  expect((await read(url, next)).isDecompressed).toBe(false);
});

test.each<[string, Buffer, Partial<ContentPlan>, RegExp]>([
  ['broken gzip of the same length and end', damaged(10), {}, /does not decompress/],
  ['a wrong checksum', damaged(GZIP.length - 8), {}, /wrong checksum/],
  ['a cut body', GZIP.subarray(0, -100), {}, /ends early/],
  ['a larger page', gzipSync(Buffer.concat([PAGE, PAGE])), {}, /"bytes":80000/],
  ['an empty page', gzipSync(''), {}, /"bytes":0/],
  ['another coding of the same bytes', GZIP, { codings: ['deflate'] }, /does not decompress/],
  ['two codings', brotliCompressSync(GZIP), { codings: ['br', 'gzip'] }, /"bytes":40000/],
  ['a new assertion', GZIP, { keepBytes: 1e6, isJudged: true }, /"kept":"/],
  ['a lower limit', GZIP, { maxBytes: 39_999, isJudged: true }, /more than 39999/],
])('%s is judged as if nothing came before it', async (_, body, plan, shown) => {
  const { result } = await read(randomUUID(), body, plan);
  expect(JSON.stringify(result)).toMatch(shown);
  const url = randomUUID();
  await read(url, GZIP);
  for (let i = 0; i < 3; i += 1) expect((await read(url, body, plan)).result).toEqual(result);
});
