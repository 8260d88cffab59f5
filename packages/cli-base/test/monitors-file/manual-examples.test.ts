/** What a reader copies from the manual into a monitors file is valid, without any secret being set. */
import { readFileSync } from 'node:fs';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { formatFault, publishedSchema } from '@trustmonitor/import/monitors-file';
import { loadMonitors } from '../../src/monitors-file/load.ts';
import { scratchFolder } from '../../../cli/test/support/harness.ts';

const DOCS = new URL('../../../../docs/', import.meta.url);
const GUIDES =
  'alerts assertions channels cron-jobs on-call reliability slos status-pages warnings';
const hasExample = (page: string) =>
  readFileSync(new URL(`${page}.md`, DOCS), 'utf8').includes('```yaml');
const REFERENCE = (await readdir(new URL('reference', DOCS)))
  .map((name) => `reference/${basename(name, '.md')}`)
  .filter(hasExample);
const PAGES = [...GUIDES.split(' '), 'monitors', 'monitors-as-code', 'browser', ...REFERENCE];
const SHOP = { url: 'https://shop.example/' };
const PAGE = { id: 'shop', title: 'Shop', groups: [{ name: 'All', select: {} }] };
const ROTATION = { id: 'a', timezone: 'UTC', people: ['a@example.com'], start: '2027-01-04T09:00' };
const PNG = Buffer.from('89504e470d0a1a0a', 'hex');

/** An example shows a whole file, a list of channels, or fields of a rotation, a status page or a monitor. */
function fileOf(page: string, example: object): object {
  if (Array.isArray(example)) return { channels: example };
  if (page === 'reference/rotations' && 'hours' in example)
    return { rotations: [{ ...ROTATION, ...example }] };
  if (basename(page) === 'status-pages') return { statusPages: [{ ...PAGE, ...example }] };
  const isWhole = Object.keys(example).every(
    (key) => key in publishedSchema.properties || key.startsWith('x-'),
  );
  return isWhole ? { monitors: [SHOP], ...example } : { monitors: [{ ...SHOP, ...example }] };
}

async function load(text: string) {
  const folder = await scratchFolder();
  await writeFile(join(folder, 'status.css'), ':root { --radius: 0 }');
  for (const logo of ['logo.png', 'logo-white.png']) await writeFile(join(folder, logo), PNG);
  await writeFile(join(folder, 'm.yaml'), text);
  const result = await loadMonitors(join(folder, 'm.yaml'), {}, { allowUnset: true });
  return result.ok
    ? { body: result.loaded.body, faults: [] }
    : { faults: result.faults.map((fault) => formatFault(fault).replace(fault.file, 'm.yaml')) };
}

test.each(PAGES)('the examples of docs/%s.md', async (page) => {
  const text = await readFile(new URL(`${page}.md`, DOCS), 'utf8');
  const examples = [...text.matchAll(/^```yaml\n(.*?)^```/gms)].map(([, yaml = '']) => yaml);
  expect(examples).not.toEqual([]);
  for (const yaml of examples) {
    const file = {
      apiVersion: 'trustmonitor/v1',
      ...fileOf(page, parse(yaml, { merge: true }) as object),
    };
    const { faults } = await load(JSON.stringify(file));
    expect({ yaml, faults }).toEqual({ yaml, faults: [] });
  }
});

const HEAD = 'apiVersion: trustmonitor/v1\n';
const pageWith = (logo: string) =>
  `${HEAD}statusPages:\n  - { id: a, title: A, groups: [{ name: A, select: {} }],\n      logo: ${logo} }\n`;

test('a status page names its logo by a path beside the file', async () => {
  expect((await load(pageWith('./logo.png'))).body?.statusPages).toMatchObject([
    { logo: `data:image/png;base64,${PNG.toString('base64')}` },
  ]);
  expect((await load(pageWith('gone.png'))).faults).toEqual([
    'm.yaml:4:13 statusPages[0].logo: there is no file gone.png beside this one',
  ]);
  expect((await load(pageWith('data:x'))).faults).toEqual([
    expect.stringContaining('must be PNG, WebP or JPEG'),
  ]);
});

test('a choice that looks like a number needs no quotes', async () => {
  const http = '{ version: 2 }';
  const { body } = await load(`${HEAD}monitors: [{ url: 'https://a.example/', http: ${http} }]`);
  expect(body?.monitors).toMatchObject([{ http: { version: '2' } }]);
});

test('`tls` beside the URL is sent to the block of its type', async () => {
  const text = `${HEAD}monitors: [{ url: 'https://a.example/', tls: { verify: false } }]`;
  expect((await load(text)).faults).toEqual([
    expect.stringContaining('is not used by a monitor of type http: write it under `http`'),
  ]);
});
