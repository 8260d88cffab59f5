/** Journeys that read HTML, with Chromium as the judge of what a form sends. */
import { text } from 'node:stream/consumers';
import type { StepInput } from '@trustmonitor/protocol';
import { startHttpTarget } from '@trustmonitor/testkit/targets';
import { expect, it, onTestFinished } from 'vitest';
import { findChromium, startChromium } from '../../../../test/support/chromium.ts';
import { probeAt, using } from '../support/probing.ts';

const FIELDS = `
  <input type=hidden name=csrf value="a&amp;b+c ü"><input type=hidden name=_charset_>
  <input name=user value=old><input name=off disabled><input value=nameless>
  <input type=checkbox name=keep checked><input type=checkbox name=not>
  <input type=radio name=r value=1><input type=radio name=r value=2 checked>
  <select name=one><option disabled>a<option> b  c </select>
  <select name=many multiple><option selected>x<option>y<option selected value=3>z</select>
  <textarea name=note>\nline\nbreak &lt;</textarea><input type=file name=upload>
  <fieldset disabled><legend><input name=legend></legend><input name=inside></fieldset>
  <template><input name=template></template><noscript><input name=noscript></noscript>
  <!-- <input name=comment> --><input type=reset name=reset><button type=button name=b></button>
  <button name=go value=first>Go</button><input type=submit name=go value=second>`;

const PAGES = [
  `<form method=POST action="sent?session=one&amp;step=two&copy=1">${FIELDS}</form>`,
  `<form action="/sent?dropped=1">${FIELDS}</form>`,
  `<form method=post enctype=multipart/form-data action=/sent>${FIELDS}</form>`,
  `<form method=post enctype=text/plain action=/sent>${FIELDS}</form>`,
  `<base href=/sent/><form id=f method=post action=here><input name=user><input type=submit name=s>
   </form><input form=f name=outside value=1><input name=stray>`,
  `<table><form method=post action=/sent><tr><td><input name=user><input type=image name=i></form></table>`,
  `<form action=/no><input name=user><button formmethod=post formaction=/sent>Go</button></form>`,
];

async function site(pages: readonly string[]) {
  const sent: object[] = [];
  const { url } = await using(
    startHttpTarget((request, response) => {
      response.setHeader('content-type', 'text/html; charset=utf-8');
      response.setHeader('set-cookie', 'XSRF-TOKEN=dGVhcG90cw%3D%3D; Path=/');
      void text(request).then((body) => {
        const { origin, referer, 'content-type': type = '', 'x-saved': saved } = request.headers;
        const boundary = /boundary=(.*)/.exec(type)?.[1] ?? 'no boundary';
        const content = `${type}\n${body}`.replaceAll(boundary, 'BOUNDARY');
        const line = `${request.method} ${request.url}`;
        if (line.includes(' /sent')) sent.push({ line, origin, referer, content, saved });
        response.end(pages[Number(request.url?.slice(1))] ?? 'done');
      });
    }),
  );
  return { url, sent };
}

const run = (...steps: StepInput[]) => probeAt({ type: 'journey', steps }, { withinMs: 10_000 });
const open = (url: string, save = {}): StepInput => ({ name: 'Open', request: { url }, save });
const submit = (selector: string, form = {}): StepInput => ({
  name: 'Submit',
  request: { submit: selector, form },
});

it('submits forms as Chromium does', async ({ skip }) => {
  const path = findChromium({ fullBrowser: true });
  if (path === null) return skip('Chromium is not installed');
  const { url, sent } = await site(PAGES);
  const browser = await startChromium(path);
  onTestFinished(() => browser.close());
  const page = await browser.newPage();
  for (const i of PAGES.keys()) {
    const attempt = await run(open(`${url}/${i}`), submit('form', { user: 'é & co' }));
    expect(attempt.failure).toBeNull();
    await page.goto(`${url}/${i}`);
    await page.fill('[name=user]', 'é & co');
    await page.press('[name=user]', 'Enter');
    await page.waitForURL(/sent/);
    const [ours, chromiums] = sent.splice(0);
    expect(ours, PAGES[i]).toEqual(chromiums);
  }
});

it('submits by a chosen button, and fails without the form', async () => {
  const { url, sent } = await site(PAGES);
  await run(open(`${url}/0`), submit('[value=second]'));
  expect(sent).toMatchObject([{ content: expect.stringMatching(/legend=&go=second$/) }]);
  expect((await run(open(`${url}/0`), submit('#login'))).failure?.detail).toBe(
    'Submit: expected a form or its button at #login, but the page has none',
  );
});

it('sends no secret to a host that only the page names', async () => {
  const other = await site([]);
  const { url } = await site([`<form method=post action="${other.url}/sent"></form>`]);
  const attempt = await run(open(`${url}/0`), submit('form', { password: 'opensesame' }));
  expect(attempt.failure?.class).toBe('blocked_target');
  expect(other.sent).toEqual([]);
});

it.each([
  ['css(form) attribute action', 'sent?session=one&step=two&copy=1'],
  ['css(button[name="go"])', 'Go'],
  ['body matches "action=\\"([^\\"]+)" | htmlDecode', 'sent?session=one&step=two&copy=1'],
  ['cookie(XSRF-TOKEN) | urlDecode', 'dGVhcG90cw=='],
  ['cookie(XSRF-TOKEN) | urlDecode | base64Decode', 'teapots'],
  ['css([name=csrf]) attribute value | urlEncode', 'a%26b%2Bc%20%C3%BC'],
  ['css(textarea) matches "<" | htmlEncode | base64Encode', 'Jmx0Ow=='],
])('saves %s', async (value, saved) => {
  const { url, sent } = await site(PAGES);
  const request = { url: `${url}/sent`, headers: { 'x-saved': '${value}' } };
  await run(open(`${url}/0`, { value }), { name: 'Send', request });
  expect(sent).toMatchObject([{ saved }]);
});

it('fails the step whose selector finds nothing', async () => {
  const { url } = await site(PAGES);
  expect((await run(open(`${url}/0`, { title: 'css(h1)' }))).failure?.detail).toBe(
    'Open: expected css(h1), but there is no such value',
  );
});
