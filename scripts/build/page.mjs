// Builds each page of packages/evidence/page into a self-contained HTML file, and the script of a shared report.
import { createHash } from 'node:crypto';
import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { isFresh } from './freshness.mjs';
import { ROOT } from '../steps.mjs';

const PAGE = join(ROOT, 'packages/evidence/page');
const OUTPUT = join(ROOT, 'packages/evidence/dist/page');
export const PAGE_FILE = join(OUTPUT, 'verify.html');
export const PROOF_FILE = join(OUTPUT, 'proof.html');
export const REPORT_FILE = join(OUTPUT, 'report.js');
const SOURCES = [
  'packages/evidence/page',
  'packages/evidence/src',
  'packages/protocol/src',
  'packages/quorum/src',
  'package-lock.json',
  'scripts/build/page.mjs',
];

const PAGES = [
  { file: PAGE_FILE, template: 'index.html', styles: ['style.css'], script: 'src/main.ts' },
  {
    file: PROOF_FILE,
    template: 'proof.html',
    styles: ['style.css', 'proof.css'],
    script: 'src/proof/main.ts',
    // The owner's logo, and screenshots.
    allowed: ['img-src data: https:'],
    parts: async () => [['{{land}}', await landPath()]],
  },
];

/** Builds each page unless it is newer than all its sources. */
export async function buildPage() {
  await mkdir(OUTPUT, { recursive: true });
  for (const page of PAGES) if (!(await isFresh(page.file, SOURCES))) await buildOne(page);
  if (!(await isFresh(REPORT_FILE, SOURCES)))
    await writeAtomically(REPORT_FILE, await bundleScript('src/report/main.ts'));
}

async function buildOne({ file, template, styles, script, parts, allowed = [] }) {
  const read = (name) => readFile(join(PAGE, name), 'utf8');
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
async function writeAtomically(file, text) {
  const partial = `${file}.${process.pid}`;
  await writeFile(partial, text);
  await rename(partial, file);
}

/** The world's land from 77 degrees north to 55 south, at two units a degree. */
async function landPath() {
  const [{ geoEquirectangular, geoPath }, { feature }, { default: world }] = await Promise.all([
    import('d3-geo'),
    import('topojson-client'),
    import('world-atlas/land-110m.json', { with: { type: 'json' } }),
  ]);
  const projection = geoEquirectangular()
    .scale(360 / Math.PI)
    .translate([360, 154])
    .clipExtent([
      [0, 0],
      [720, 264],
    ]);
  return geoPath(projection).digits(0)(feature(world, world.objects.land));
}

async function bundleScript(script) {
  // Imported lazily: loading it takes longer than the freshness check.
  const { build } = await import('esbuild');
  const { outputFiles } = await build({
    entryPoints: [join(PAGE, script)],
    bundle: true,
    write: false,
    format: 'iife',
    target: 'es2022',
    conditions: ['@trustmonitor/source'],
    minify: true,
    logLevel: 'error',
  });
  // Escape the sequences that the HTML parser recognises inside a script element.
  return `\n${outputFiles[0].text.trim().replaceAll(/<(\/script|!--)/gi, '\\x3C$1')}\n`;
}

/** Only this script may run, and it may connect only to its own origin. */
function policyFor(script, style, allowed) {
  const hash = (text) => `'sha256-${createHash('sha256').update(text).digest('base64')}'`;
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
function fill(template, parts) {
  return parts.reduce((html, [place, part]) => {
    if (html.split(place).length !== 2) throw new Error(`the page has no place for ${place}`);
    return html.replace(place, () => part);
  }, template);
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? '').href) await buildPage();
