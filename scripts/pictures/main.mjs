// Takes the pictures of the README and of the manual's first ten pages. They show a real stack that has watched a shop
// for a month of a quickened clock, with planned response times, and it fails if a chart has a hole.
// `labels.json` beside them lists their labels, for test/docs/pictures.test.ts.
//
//     node scripts/pictures/main.mjs [--new] [--all] [--out FOLDER]
//
// The month is kept in .cache/pictures, so that later runs only take the pictures. `--new` runs it again.
// `--all` takes each page on a desktop and a phone, light and dark. Needs Linux, gcc, Chromium, pngquant, Poppler and a build.
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { chmod, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { quickenedClock } from './clock.mjs';
import { awaitHistory, runMonth } from './month.mjs';
import { photograph } from './photograph.mjs';
import { planShop } from './shop.mjs';
import { startStack } from './stack.mjs';
import { startTargets } from './targets.mjs';
import { ROOT } from '../steps.mjs';

const KEPT = join(ROOT, '.cache/pictures');
const { values: options } = parseArgs({
  options: {
    new: { type: 'boolean', default: false },
    all: { type: 'boolean', default: false },
    out: { type: 'string', default: join(ROOT, 'docs/images') },
  },
});

/** Keeps owners, because PostgreSQL runs as another user under root. */
const copy = (from, to) => execFileSync('cp', ['-a', from, to]);

/** Runs `work` with the shop and a stack in `folder`, whose clocks begin at `atMs`. */
async function withStack(folder, shop, atMs, work) {
  const clock = quickenedClock(folder, atMs);
  const targets = await startTargets(shop, clock);
  try {
    const stack = await startStack(folder, shop, clock);
    try {
      await work({ shop, clock, targets, ...stack });
    } finally {
      await stack.stop();
    }
  } finally {
    targets.close();
  }
  return clock.now();
}

async function inScratchFolder(work) {
  const folder = await mkdtemp(join(tmpdir(), 'tm-pictures-'));
  await chmod(folder, 0o755);
  try {
    await work(folder);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

if (options.new || !existsSync(join(KEPT, 'month.json'))) {
  await inScratchFolder(async (folder) => {
    const shop = await planShop(Date.now());
    const stoppedMs = await withStack(folder, shop, shop.beginMs, runMonth);
    await rm(KEPT, { recursive: true, force: true });
    await mkdir(KEPT, { recursive: true });
    copy(join(folder, 'data'), KEPT);
    await writeFile(join(KEPT, 'month.json'), JSON.stringify({ shop, stoppedMs }));
  });
}

// A copy goes on where the month stopped, so that every run shows the same minute.
await inScratchFolder(async (folder) => {
  const { shop, stoppedMs } = JSON.parse(await readFile(join(KEPT, 'month.json'), 'utf8'));
  copy(join(KEPT, 'data'), folder);
  await withStack(folder, shop, stoppedMs + 1_000, async (world) => {
    await awaitHistory(world);
    await photograph(world, resolve(options.out), options.all);
  });
});
