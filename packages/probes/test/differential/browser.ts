/** What Chromium makes of the same addresses: its network stack is the one that most people use. */
import { findChromium, startChromium } from '../../../../test/support/chromium.ts';

export interface BrowserAnswer {
  readonly status: number;
  /** Base64. */
  readonly content: string;
}

/**
 * Reads each address as a script on a page of the first one does, which must be a plain page of the
 * same origin. Null for an answer that Chromium refuses; null for all where there is no Chromium.
 */
export async function askChromium(
  urls: readonly string[],
): Promise<readonly (BrowserAnswer | null)[] | null> {
  const path = findChromium({ fullBrowser: true });
  if (path === null) return null;
  const browser = await startChromium(path);
  try {
    const page = await browser.newPage();
    await page.goto(urls[0]!);
    return await page.evaluate(readAll, urls);
  } finally {
    await browser.close();
  }
}

/** Runs in the page. */
async function readAll(urls: readonly string[]): Promise<(BrowserAnswer | null)[]> {
  const read = async (url: string): Promise<BrowserAnswer | null> => {
    try {
      const response = await fetch(url);
      const bytes = new Uint8Array(await response.arrayBuffer());
      return { status: response.status, content: btoa(String.fromCharCode(...bytes)) };
    } catch {
      return null;
    }
  };
  return Promise.all(urls.map(read));
}
