/** Fetches the same URLs with Chromium, the most widely used network stack. */
import { findChromium, startChromium } from '../../../../../test/support/chromium.ts';

export interface BrowserAnswer {
  readonly status: number;
  /** Base64. */
  readonly content: string;
}

/**
 * Fetches each URL from a script on the first, which must be a plain page of the same origin. An
 * entry is null if Chromium rejects the response; the result is null if Chromium is missing.
 */
export async function askChromium(
  urls: readonly string[],
): Promise<readonly (BrowserAnswer | null)[] | null> {
  const path = findChromium({ fullBrowser: true });
  if (path === null) return null;
  const browser = await startChromium(path);
  try {
    const page = await browser.newPage({ ignoreHTTPSErrors: true });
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
  // One at a time: over HTTP/2, one response may end the connection of all.
  const answers: (BrowserAnswer | null)[] = [];
  for (const url of urls) answers.push(await read(url));
  return answers;
}
