// @module-tag scenario
import { because } from '@trustmonitor/testkit';
import { closedPort, makeCertificate, startHttpTarget } from '@trustmonitor/testkit/targets';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { missing, openBrowsers, serve, vote } from '../support/browsing.ts';

const browsers = openBrowsers();
afterAll(() => browsers.close());

const leadTo = (url: string) => `<script>location.replace('${url}')</script>`;
const button = (name: string) => ({ role: 'button', name });

describe.skipIf(because(missing, missing !== ''))('as for a visitor', { timeout: 300_000 }, () => {
  test.each([
    ['/script', /^server_error/],
    ['/refresh', /^server_error/],
    ['/refused', /^connect_refused/],
    ['/white', /^step_failed.*showed nothing/],
  ])('%s is down', async (path, reason) => {
    const site = await serve({
      '/503': (_request, response) => void response.writeHead(503).end('Sorry'),
      '/script': leadTo('/503'),
      '/refresh': '<meta http-equiv=refresh content="0;url=/503">One moment',
      '/refused': leadTo(`http://127.0.0.1:${await closedPort()}/`),
      '/white': '<title>Shop</title><div id=root></div><p style="opacity:0">Shop',
    });
    const { failure } = await vote(browsers, { url: site + path });
    expect(`${failure?.class} ${failure?.detail}`).toMatch(reason);
  });

  test('a monitor from before keeps its verdict, and an asserted status is accepted', async () => {
    const site = await serve({ '/': leadTo('/gone'), '/white': '' });
    const lenient = ['shownPage', 'visibleContent'];
    const earlier = { url: site, steps: [{ open: `${site}/white` }] };
    expect((await vote(browsers, earlier, { lenient })).failure).toBeNull();
    const asserted = { url: `${site}/gone`, assertions: ['status == 404'] };
    expect((await vote(browsers, asserted)).failure).toBeNull();
  });

  test('a shop with a banner, late handlers, a hanging tracker, frames and a pop-up is up', async () => {
    let blockedCalls = 0;
    const other = await serve({
      '/hang.js': () => undefined,
      '/ads/a.js': () => void (blockedCalls += 1),
    });
    const third = other.replace('127.0.0.1', 'localhost');
    const site = await serve({
      '/tracked': `<script defer src=${third}/hang.js></script>Shop`,
      '/cart/17/pay': `<meta name=viewport content="width=device-width"><script src=${third}/ads/a.js></script>
        <button id=go>Sign in</button><iframe id=pay src=/pay></iframe>
        <div style="opacity:0"><p>Unseen</div><div style="height:0;overflow:hidden"><p>Unseen</div>
        <script>onload = () => import('/late.js');
        onmessage = () => document.body.append('Welcome ' + innerWidth + ' ' + navigator.maxTouchPoints)</script>`,
      '/late.js': (_request, response) => {
        response.setHeader('content-type', 'text/javascript');
        setTimeout(() => response.end('go.onclick = () => open("/popup")'), 1_500);
      },
      '/pay': '<iframe id=card srcdoc="<input aria-label=Holder>"></iframe>',
      '/popup': `<button onclick="opener.postMessage(1); window.close()">Allow</button>
        <button style="position:fixed;inset:0;width:100%;height:100%" onclick="this.remove()">Accept</button>`,
    });
    const { failure } = await vote(browsers, {
      url: `${site}/tracked`,
      browser: { device: 'phone', block: ['localhost/ads/*'], stepTimeout: '30s' },
      steps: [
        { click: button('Accept'), optional: true, timeout: '500ms' },
        { open: `${site}/cart/17/pay` },
        { click: button('Sign in') },
        { click: button('Accept'), popup: true, optional: true, timeout: '30s' },
        { click: button('Allow'), popup: true },
        { fill: { frame: '#pay >> #card', label: 'Holder', with: 'Ann' }, wait: '500ms' },
        { expect: { text: 'Unseen', visible: false } },
        { expect: { url: '/cart/*/pay' } },
        { expect: { text: 'Welcome 390 1' } },
      ],
    });
    expect([failure, blockedCalls]).toEqual([null, 0]);
  });

  test('a certificate near its end is reported', async () => {
    const identity = makeCertificate({ commonName: 'shop', validFromDays: -88, validForDays: 2 });
    const target = await startHttpTarget(undefined, { identity });
    onTestFinished(() => target.close());
    const { findings } = await vote(browsers, { url: target.url, browser: { verifyTls: false } });
    expect(findings?.map(({ code }) => code)).toEqual(['cert_validity']);
  });
});
