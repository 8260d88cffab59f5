import { createHash } from 'node:crypto';
import { deflateRawSync } from 'node:zlib';
import * as fc from 'fast-check';
import { zipSync } from 'fflate';
import { describe, expect, test } from 'vitest';
import { isLongRun } from '../../../../test/support/long-run.ts';
import { Budget } from '../../src/files/budget.ts';
import { MAX_FILES, MAX_TOTAL_BYTES, Unpacker } from '../../src/files/index.ts';
import { incidentFixture } from '../fixture/incident.ts';
import { pdfOf, pdfWith, streamObject } from '../fixture/pdf.ts';

const [ONE, TWO] = [Buffer.from('{"one":1}'), Buffer.from('{"two":2}')];
const PDF = pdfWith({ 'one.json': ONE, 'two.json': TWO });
const RESAVED = pdfOf(
  streamObject(4, '', ONE, '5 0 R'),
  '6 0 obj (a \\) (stream) %) endobj % stream\n',
  streamObject(
    7,
    '/Type/Obj#53tm/N 1/First 4',
    '8 0 <</UF<feff00e4002e006a0073006f006e>/EF<</F 4 0 R>>>>',
  ),
);
const zipOf = (files: Record<string, Uint8Array>, level: 0 | 6 = 6) =>
  Buffer.from(zipSync(files, { level, mtime: '2026-01-31T12:00' }));
/** By Info-ZIP, with `zip -X -fz`. */
const ZIP64 = Buffer.from(
  'UEsDBC0AAAAAAJc6IV5Wi1D6//////////8GABQAYS5qc29uAQAQAAkAAAAAAAAACQAAAAAAAAB7Im9uZSI6MX1QSwECHgMtAAAAAACXOiFeVotQ+gkAAAD/////BgAMAAAAAAABAAAApIEAAAAAYS5qc29uAQAIAAkAAAAAAAAAUEsGBiwAAAAAAAAAHgMtAAAAAAAAAAAAAQAAAAAAAAABAAAAAAAAAEAAAAAAAAAAQQAAAAAAAABQSwYHAAAAAIEAAAAAAAAAAQAAAFBLBQYAAAAAAQABAEAAAAD/////AAA=',
  'base64',
);

const unpack = (bytes: Uint8Array) => new Unpacker().add('in', bytes);
const contents = (bytes: Uint8Array) =>
  unpack(bytes).evidence.map((file) => `${file.name} ${Buffer.from(file.bytes).toString()}`);

/** An archive of two files, with one byte of a header changed. */
function patched(signature: string, offset: number, value: number): Buffer {
  const zip = zipOf({ 'a.json': ONE, 'b.json': TWO });
  zip[zip.indexOf(signature) + offset] = value;
  return zip;
}

test('finds the attachments of a PDF, also after another program has saved it', () => {
  expect(contents(PDF)).toEqual(['in/one.json {"one":1}', 'in/two.json {"two":2}']);
  expect(contents(RESAVED)).toEqual(['in/ä.json {"one":1}']);
});

test('keeps both versions of a replaced attachment, and both entries of one name', () => {
  const updated = Buffer.concat([pdfWith({ 'a.json': ONE }), pdfOf(streamObject(2, '', TWO))]);
  for (const file of [
    updated,
    Buffer.from(
      zipOf({ 'a.json': ONE, 'b.json': TWO }).toString('latin1').replaceAll('b.json', 'a.json'),
      'latin1',
    ),
  ]) {
    expect(contents(file)).toEqual(['in/a.json {"one":1}', 'in/a.json {"two":2}']);
  }
});

test('accounts for every file of an archive', () => {
  const { root } = incidentFixture().net;
  const zip = zipOf({
    'März\\R.PDF': pdfWith({ 'one.json': ONE }),
    'root.json': Buffer.from(JSON.stringify(root)),
    '__MACOSX/._R.PDF': ONE,
    'notes\u001b.txt': ONE,
    'printed.pdf': pdfWith({}),
  });
  expect(unpack(zip)).toMatchObject({
    evidence: [{ name: 'in/März/R.PDF/one.json', pdf: 'in/März/R.PDF' }],
    roots: [root],
    skipped: ['in/__MACOSX/._R.PDF', 'in/notes\ufffd.txt'],
    refused: [{ name: 'in/printed.pdf', reason: expect.stringContaining('no signed attachment') }],
  });
  expect(contents(ZIP64)).toEqual(['in/a.json {"one":1}']);
});

test.for([
  ['a PDF that is cut between attachments', PDF.subarray(0, PDF.indexOf('4 0 obj')), 'cut off'],
  [
    'an edited root file',
    Buffer.from('{"_type":"https://trustmonitor.dev/root/v1",}'),
    'root file',
  ],
  ['a lost attachment', pdfOf('1 0 obj <</EF<</F 9 0 R>>>>'), 'damaged'],
  ['deep nesting', pdfOf('['.repeat(100_000)), 'damaged'],
  ['an encrypted PDF', pdfOf('trailer <</Encrypt 9 0 R>>'), 'encrypted'],
  ['an archive that is cut off', ZIP64.subarray(0, -5), 'cut off'],
  ['an archive in an archive', zipOf({ 'a.zip': ZIP64 }), 'unpack the outer'],
  ['a password', patched('PK\x01\x02', 8, 1), 'password'],
  ['another compression', patched('PK\x01\x02', 10, 12), 'deflate'],
  ['a wrong size', patched('PK\x01\x02', 24, 1), 'damaged'],
  ['an entry that is not counted', patched('PK\x05\x06', 10, 1), 'damaged'],
] as const)('refuses %s', ([, bytes, reason]) => {
  expect(unpack(bytes).refused).toMatchObject([{ reason: expect.stringContaining(reason) }]);
});

describe('limits', () => {
  const MIB = 2 ** 20;

  test('stop a file that expands, alone or with the others', () => {
    const [budget, bomb] = [new Budget(), deflateRawSync(Buffer.alloc(2 * MIB))];
    expect(() => budget.inflate(bomb, MIB)).toThrow('more than 1 MiB');
    budget.countBytes(MAX_TOTAL_BYTES - MIB);
    expect(() => budget.inflate(bomb, 4 * MIB)).toThrow('more than 512 MiB');
  });

  test('stop padding after the data, and allow data that does not compress', () => {
    const noise = createHash('shake128', { outputLength: MIB }).digest();
    expect(noise.equals(new Budget().inflate(deflateRawSync(noise, { level: 0 }), MIB))).toBe(true);
    const padded = Buffer.concat([deflateRawSync(ONE), noise]);
    expect(() => new Budget().inflate(padded, MIB)).toThrow('damaged');
  });

  test('stop too many files', () => {
    const files = Array.from({ length: MAX_FILES }, (_, i) => [`${i}.json`, ONE] as const);
    expect(() => unpack(zipOf(Object.fromEntries(files), 0))).toThrow(
      /^in: there are more than 5000 files/,
    );
  });
});

describe('fuzzing', () => {
  const WORDS =
    '<< >> [ ] ( ) < \\ % R obj stream endstream /EF /Length 999999999999 -1 PK\x01\x02 PK\x05\x06 PK\x06\x07 \xff\xff\xff\xff \0\0\0\0';
  const piece = fc.oneof(
    fc.uint8Array({ maxLength: 4 }),
    fc.constantFrom(...WORDS.split(' ').map((word) => Buffer.from(word, 'latin1'))),
  );

  test.for([
    ['a PDF', PDF],
    ['a PDF with object streams', RESAVED],
    ['an archive', zipOf({ 'a.json': ONE, 'b.pdf': PDF })],
    ['a stored archive', zipOf({ 'a.json': ONE, 'b.pdf': RESAVED }, 0)],
    ['a ZIP64 archive', ZIP64],
  ] as const)('%s that is changed anywhere is read, or refused with advice', async ([, seed]) => {
    // Most changes overwrite, since an insertion spoils all later offsets.
    const change = fc.tuple(
      fc.noBias(fc.nat(seed.length)),
      piece,
      fc.constantFrom(null, null, null, 0, 9),
    );
    const property = fc.property(fc.array(change, { minLength: 1, maxLength: 4 }), (changes) => {
      const bytes = changes.reduce<Buffer>(
        (file, [at, put, cut]) =>
          Buffer.concat([file.subarray(0, at), put, file.subarray(at + (cut ?? put.length))]),
        seed,
      );
      const { evidence, refused } = unpack(bytes);
      for (const { reason } of refused) expect(reason).toMatch(/: (?:download|unpack|save|ask) /);
      for (const { name } of [...evidence, ...refused]) expect(name).not.toMatch(/\p{Cc}/u);
    });
    await fc.assert(property, { numRuns: isLongRun ? 5_000 : 300 });
  });
});
