// @module-tag scenario
import { createHash } from 'node:crypto';
import { pageLogParser, parseAssertion } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { closedPort } from '@trustmonitor/testkit/targets';
import { afterAll, describe, expect, test } from 'vitest';
import { missing, openBrowsers, serve, vote } from '../support/browsing.ts';

const browsers = openBrowsers();
afterAll(() => browsers.close());

const FORM = `<title>Shop</title>
  <label>Password <input id=p></label> <input placeholder=Search id=s>
  <select aria-label=Size id=z><option>S<option value=l>Large</select>
  <label><input type=checkbox id=c>Remember</label>
  <button hidden>Sign in</button> <button id=b disabled>Sign in</button>
  <p id=wait>Loading</p> <iframe id=f srcdoc="<b data-testid=inner>Inside</b>"></iframe>
  <script>
    const visits = localStorage.visits = +(localStorage.visits ?? 0) + 1;
    setTimeout(() => { b.disabled = false; wait.remove() }, 200);
    b.onclick = () => confirm('Sure?') && document.body.append(
      ['Welcome', p.value, z.value, c.checked, 'visit', visits].join(' '));
    s.onkeydown = ({ key }) => key === 'Enter' && (location = '/found?q=' + s.value);
  </script>`;

describe.skipIf(because(missing, missing !== ''))('a browser check', () => {
  test('takes each kind of step, with a fresh profile each time', async () => {
    const site = await serve({ '/': FORM, '/found': '<title>Results</title><h1>Teapots</h1>' });
    const steps = [
      { fill: { label: 'Password', with: { secret: 'open-sesame' } } },
      { select: { role: 'combobox', name: 'Size', option: 'Large' } },
      { check: { label: 'Remember' } },
      { click: { role: 'button', name: 'Sign in' } },
      { expect: { text: 'Welcome open-sesame l true visit 1' } },
      { expect: { text: 'Loading', visible: false } },
      { expect: { frame: '#f', testId: 'inner', text: 'Inside', exact: true } },
      { fill: { placeholder: 'Search', with: 'tea' } },
      { press: { key: 'Enter' } },
      { expect: { url: '/found?q=tea', title: 'Results' } },
    ];
    for (const _run of [1, 2]) {
      const attempt = await vote(browsers, { url: site, steps, assertions: ['page.errors == 0'] });
      expect(attempt.failure).toBeNull();
      expect(attempt.steps?.map(({ outcome }) => outcome)).toEqual(Array(11).fill('up'));
      expect(attempt.measurements?.map(({ name }) => name)).toContain('lcp');
      expect(attempt.capture).toBeUndefined();
    }
  });

  test('a crashed script fails its step, with a signed picture and log that hide the secret', async () => {
    const site = await serve({
      '/': `<input aria-label=Password oninput="console.error('typed ' + value); order()">
        <img src="/gone.png?token=abc">`,
    });
    const failed = (secret: string) =>
      vote(browsers, {
        steps: [
          { open: site },
          { fill: { label: 'Password', with: { secret } } },
          { expect: { text: 'Welcome' }, timeout: '2s' },
        ],
      });
    const { outcome, failure, steps, capture, findings } = await failed('open-sesame');
    expect(outcome).toBe('down');
    expect(failure?.detail).toBe(
      '3. expect "Welcome": the element did not appear within 2.0 s; script error: ReferenceError: order is not defined',
    );
    expect(steps?.map((step) => step.outcome)).toEqual(['up', 'up', 'down']);
    const log = pageLogParser.parseJson(capture!.log);
    expect(log.errors.map(({ text }) => text)).toContain('typed [secret]');
    expect(log.requests).toContainEqual(
      expect.objectContaining({ url: `${site}/gone.png`, status: 404, type: 'image' }),
    );
    const picture = Buffer.from(capture!.screenshot!, 'base64');
    expect(findings?.[0]).toMatchObject({
      code: 'screenshot',
      values: { sha256: [createHash('sha256').update(picture).digest('hex')] },
    });
    // The field shows its text, so the pictures are equal only if it is covered.
    expect((await failed('another one')).capture?.screenshot).toBe(capture?.screenshot);
  });

  test('a path in the query of the sign-in page is not the page behind it', async () => {
    const site = await serve({ '/login': '<h1>Sign in</h1>' });
    const { steps } = await vote(browsers, {
      url: `${site}/login?next=/account#/form`,
      steps: ['/login', 'next=/account', '/form', '/account'].map((url) => ({
        expect: { url },
        timeout: '1s',
      })),
    });
    expect(steps?.map(({ outcome }) => outcome === 'up')).toEqual([true, true, true, true, false]);
  });

  test('assertions and warn lines see script errors, failed requests and vitals', async () => {
    const url = await serve({
      '/': '<h1>Shop</h1><script src=/gone.js></script><script>x()</script>',
    });
    const warn = ['page.failedRequests == 0', 'page.cls < 0.1'].map((line) => parseAssertion(line));
    const warned = await vote(browsers, { url }, { warn });
    expect(warned.outcome).toBe('up');
    expect(warned.warnings.map(({ detail }) => detail)).toEqual([
      `expected page.failedRequests == 0, but the number of failed requests was 1 (${url}/gone.js: HTTP 404)`,
    ]);
    const failed = await vote(browsers, { url, assertions: ['page.errors == 0'] });
    expect(failed.failure?.detail).toContain('was 1 (ReferenceError: x is not defined)');
    expect(failed.capture?.screenshot).toMatch(/^\/9j\//);
  });

  test('a page that cannot be opened has the class of its failure', async () => {
    const site = await serve({
      '/broken': (_request, response) => void response.writeHead(503).end('sorry'),
      '/guarded': (_request, response) =>
        void response.writeHead(403, { 'cf-mitigated': 'challenge' }).end('wait'),
    });
    const seen = async (url: string) => {
      const { outcome, failure } = await vote(browsers, { url });
      return `${outcome} ${failure?.class}`;
    };
    expect(await seen(`${site}/broken`)).toBe('down server_error');
    expect(await seen(`${site}/guarded`)).toBe('abstain blocked');
    expect(await seen(`http://127.0.0.1:${await closedPort()}/`)).toBe('down connect_refused');
    expect(await seen(site.replace('127.0.0.1', '127.0.0.2'))).toBe('abstain blocked_target');
  });
});
