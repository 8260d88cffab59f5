// Takes the scenes as the first person of the team sees them, and lists the labels in each picture.
import { execFileSync } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { until } from '@trustmonitor/testkit/until';
import { chromium } from 'playwright-core';
import { watchCharts } from './holes.mjs';
import { listScenes } from './scenes.mjs';
import { PEOPLE, SERVICES } from './shop.mjs';
import { collapseSpaces, readLabels } from './texts.mjs';

const DEVICES = {
  desktop: { viewport: { width: 1440, height: 900 } },
  laptop: { viewport: { width: 1280, height: 640 } },
  tablet: { viewport: { width: 900, height: 860 } },
  phone: { viewport: { width: 390, height: 844 }, hasTouch: true },
};

/** The shop's own names are no labels, even where the product's examples have them too. */
const NAMES = new Set(SERVICES.flatMap(({ name, group }) => [name, group]));

/** Each page on a desktop and a phone, light and dark. */
const listVariants = (scene) =>
  scene.pdf
    ? [scene]
    : ['desktop', 'phone'].flatMap((device) =>
        ['light', 'dark'].map((colorScheme) => {
          return { ...scene, name: `${scene.name}-${device}-${colorScheme}`, device, colorScheme };
        }),
      );

/** A page asks for its charts only once it has its data, so it is complete when it has stopped asking. */
async function open(page, path) {
  let answeredAt = performance.now();
  const note = () => (answeredAt = performance.now());
  page.on('response', note);
  await page.goto(path);
  await page.locator('h1').first().waitFor();
  await until(
    path,
    async () => {
      const isLoading =
        (await page.locator('.loading:visible, [aria-busy=true]:visible').count()) > 0;
      return !isLoading && performance.now() - answeredAt > 1_500;
    },
    60_000,
  );
  page.off('response', note);
}

/** Runs in the browser. */
function listVisibleTexts(body) {
  const { defaultView: window } = body.ownerDocument;
  const walker = body.ownerDocument.createTreeWalker(body, window.NodeFilter.SHOW_TEXT);
  const texts = [];
  while (walker.nextNode()) {
    const { parentElement: element, data } = walker.currentNode;
    const { top, width } = element.getBoundingClientRect();
    if (element.checkVisibility() && width > 1 && top < window.innerHeight) texts.push(data);
  }
  return texts;
}

async function capturePage(page, { path, colorScheme, act, charts = 0 }) {
  const requireWhole = watchCharts(page);
  await page.emulateMedia({ colorScheme });
  await open(page, path);
  await act?.(page);
  await requireWhole(charts);
  await page.mouse.move(0, 0);
  const texts = await page.locator('body').evaluate(listVisibleTexts);
  return { image: await page.screenshot(), texts };
}

/** Its first page. */
async function capturePdf(page, { pdf }) {
  const download = async () => (await page.request.get(pdf, { failOnStatusCode: true })).body();
  const input = await until('the witnesses of the report', download, 90_000, 2_000);
  const text = execFileSync('pdftotext', ['-l', '1', '-layout', '-', '-'], { input }).toString();
  const image = execFileSync('pdftoppm', ['-png', '-singlefile', '-r', '110', '-'], { input });
  return { image, texts: text.split(/\n| {2,}/) };
}

function selectLabels(texts, source) {
  const shown = new Set(texts.map(collapseSpaces));
  return [...shown].filter((text) => readLabels(source).has(text) && !NAMES.has(text));
}

async function signIn(browser, { url, clock }, device) {
  const settings = { baseURL: url, locale: 'en-GB', timezoneId: 'UTC', reducedMotion: 'reduce' };
  const page = await browser.newPage({ ...DEVICES[device], ...settings });
  await page.clock.setSystemTime(clock.now());
  const [{ email, password }] = PEOPLE;
  const headers = { 'x-trustmonitor-console': '1' };
  await page.request.post('/v1/session/password', { data: { email, password }, headers });
  return page;
}

export async function photograph(world, folder, isAll) {
  await mkdir(folder, { recursive: true });
  const browser = await chromium.launch({
    executablePath: process.env['CHROMIUM'] ?? '/usr/bin/chromium',
    args: process.getuid?.() === 0 ? ['--no-sandbox'] : [],
  });
  const tabs = new Map();
  async function tabOf(device) {
    if (!tabs.has(device)) tabs.set(device, await signIn(browser, world, device));
    return tabs.get(device);
  }
  const pictures = {};
  try {
    for (const scene of await listScenes(world)) {
      await scene.prepare?.(world, browser);
      for (const variant of isAll ? listVariants(scene) : [scene]) {
        const { name, device, pdf, source } = variant;
        const capture = pdf ? capturePdf : capturePage;
        const { image, texts } = await capture(await tabOf(device), variant);
        const file = join(folder, `${name}.png`);
        execFileSync('pngquant', ['--nofs', '--force', '--output', file, '-'], { input: image });
        pictures[`${name}.png`] = { source, labels: selectLabels(texts, source) };
        process.stdout.write(`${file}\n`);
      }
    }
    const tab = await tabOf('desktop');
    await open(tab, '/');
    const links = await tab.locator('nav[aria-label=Pages] li a').allTextContents();
    const sections = links.map((text) => collapseSpaces(text.replace(/\d.*/, '')));
    await writeFile(join(folder, 'labels.json'), JSON.stringify({ sections, pictures }, null, 2));
  } finally {
    await browser.close();
  }
}
