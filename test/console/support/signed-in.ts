import { onTestFinished, type TestContext } from 'vitest';
import { findChromium, startChromium } from '../../support/chromium.ts';
import { DESKTOP } from '../../support/review-page.ts';

/** A page of the console at `url`, signed in with a token or with a session's cookie. */
export async function openConsole(
  skip: TestContext['skip'],
  url: string,
  by: { readonly token: string } | { readonly cookie: string },
) {
  const browser = await startChromium(findChromium() ?? skip('there is no chromium here'));
  onTestFinished(() => browser.close());
  const context = await browser.newContext({ baseURL: url, viewport: DESKTOP });
  if ('token' in by) {
    const headers = { 'x-trustmonitor-console': '1', origin: url };
    await context.request.post('/v1/session', { data: by, headers });
  } else {
    const [name = '', value = ''] = by.cookie.split('=');
    await context.addCookies([{ name, value, url }]);
  }
  const page = await context.newPage();
  const button = (name: string) => page.getByRole('button', { name, exact: true });
  return { page, button, press: (name: string) => button(name).click() };
}
