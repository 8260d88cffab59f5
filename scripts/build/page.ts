// Builds each page of packages/evidence/page into a self-contained HTML file, and the script of a shared report.
import { createHash } from 'node:crypto';
import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { geoEquirectangular, geoPath } from 'd3-geo';
import { build } from 'esbuild';
import { feature } from 'topojson-client';
import { PARTS } from './freshness.ts';
import { ROOT } from '../steps.mjs';

const PAGE = join(ROOT, 'packages/evidence/page');
const OUTPUT = join(ROOT, PARTS.pages);
export const PAGE_FILE = join(OUTPUT, 'verify.html');

type Part = readonly [place: string, text: string];

interface Page {
  readonly file: string;
  readonly template: string;
  readonly styles: readonly string[];
  readonly script: string;
  /** Further directives of its content security policy. */
  readonly allowed?: readonly string[];
  readonly parts?: () => Promise<Part[]>;
}

const PAGES: readonly Page[] = [
  { file: PAGE_FILE, template: 'index.html', styles: ['style.css'], script: 'src/main.ts' },
  {
    file: join(OUTPUT, 'proof.html'),
    template: 'proof.html',
    styles: ['style.css', 'proof.css'],
    script: 'src/proof/main.ts',
    // The owner's logo, and screenshots.
    allowed: ['img-src data: https:'],
    parts: async () => [['{{land}}', await landPath()]],
  },
];

export async function buildPages(): Promise<void> {
  await mkdir(OUTPUT, { recursive: true });
  for (const page of PAGES) await buildOne(page);
  await writeAtomically(join(OUTPUT, 'report.js'), await bundleScript('src/report/main.ts'));
}

async function buildOne({
  file,
  template,
  styles,
  script,
  parts,
  allowed = [],
}: Page): Promise<void> {
  const read = (name: string) => readFile(join(PAGE, name), 'utf8');
  const style = (await Promise.all(styles.map(read))).join('\n');
  const code = await bundleScript(script);
  const html = fill(await read(template), [
    ['{{policy}}', policyFor(code, style, allowed)],
    ['<style></style>', `<style>${style}</style>`],
    ['<script type="module"></script>', `<script type="module">${code}</script>`],
    ...((await parts?.()) ?? []),
  ]);
  await writeAtomically(file, html);
}

/** A server may be reading the file. */
async function writeAtomically(file: string, text: string): Promise<void> {
  const partial = `${file}.${process.pid}`;
  await writeFile(partial, text);
  await rename(partial, file);
}

/** The world's land from 77 degrees north to 55 south, at two units a degree. */
async function landPath(): Promise<string> {
  const file = new URL(import.meta.resolve('world-atlas/land-110m.json'));
  const world = JSON.parse(await readFile(file, 'utf8')) as Parameters<typeof feature>[0];
  const projection = geoEquirectangular()
    .scale(360 / Math.PI)
    .translate([360, 154])
    .clipExtent([
      [0, 0],
      [720, 264],
    ]);
  return geoPath(projection).digits(0)(feature(world, 'land')) ?? '';
}

async function bundleScript(script: string): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: [join(PAGE, script)],
    bundle: true,
    write: false,
    format: 'iife',
    target: 'es2022',
    minify: true,
    logLevel: 'error',
  });
  // Escape the sequences that the HTML parser recognises inside a script element.
  return `\n${outputFiles[0]?.text.trim().replaceAll(/<(\/script|!--)/gi, '\\x3C$1')}\n`;
}

/** Only this script may run, and it may connect only to its own origin. */
function policyFor(script: string, style: string, allowed: readonly string[]): string {
  const hash = (text: string) => `'sha256-${createHash('sha256').update(text).digest('base64')}'`;
  return [
    "default-src 'none'",
    `script-src ${hash(script)}`,
    `style-src ${hash(style)}`,
    "connect-src 'self'",
    ...allowed,
    "base-uri 'none'",
    "form-action 'none'",
  ].join('; ');
}

/** Uses a replacer function, so that `$&` in a part stays literal. */
function fill(template: string, parts: readonly Part[]): string {
  return parts.reduce((html, [place, part]) => {
    if (html.split(place).length !== 2) throw new Error(`the page has no place for ${place}`);
    return html.replace(place, () => part);
  }, template);
}

if (import.meta.main) await buildPages();
