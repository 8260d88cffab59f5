// @module-tag scenario
import { because } from '@trustmonitor/testkit';
import { closedPort } from '@trustmonitor/testkit/targets';
import { afterAll, describe, expect, test } from 'vitest';
import { browse, missing, openBrowsers, serve, vote } from '../support/browsing.ts';

const browsers = openBrowsers();
afterAll(() => browsers.close());

const leadTo = (url: string) => `<script>location.replace('${url}')</script>`;
const SHEET = '<div style="position:fixed;inset:0;background:#fff"></div>';
const button = (name: string) => ({ role: 'button', name });

describe.skipIf(because(missing, missing !== ''))('as for a visitor', () => {
  test.each([
    ['/script', /^server_error/],
    ['/refresh', /^server_error/],
    ['/later', /^server_error/],
    ['/loading', /^server_error/],
    ['/covered', /^step_failed.*showed nothing/],
    ['/refused', /^connect_refused/],
    ['/white', /^step_failed.*showed nothing/],
  ])('%s is down', async (path, reason) => {
    const site = await serve({
      '/503': (_request, response) => void response.writeHead(503).end('Sorry'),
      '/script': leadTo('/503'),
      '/refresh': '<meta http-equiv=refresh content="0;url=/503">One moment',
      '/later': '<meta http-equiv=refresh content="1;url=/503">One moment',
      '/slow': (_request, response) => void setTimeout(() => response.end(), 700),
      '/loading': `Loading<script>fetch('/slow').then(() => location.replace('/503'))</script>`,
      '/covered': `<h1>Shop</h1><p style="margin-top:200vh">Imprint</p>${SHEET}`,
      '/refused': leadTo(`http://127.0.0.1:${await closedPort()}/`),
      '/white':
        '<title>Shop</title><a style="position:absolute;left:-9999px">Skip</a><p style="opacity:0">Shop',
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

  test('what scrolling reaches is seen, and what is put away is not', async () => {
    const url = await serve({
      '/': `<h1>Top</h1><p style="position:fixed;top:0;transform:translateY(-300%)">Toast</p>
        <p style="position:fixed;top:100%">Toast</p><iframe style="opacity:0" srcdoc=Framed></iframe>
        <p style="margin-top:300vh"><a href=#end>End</a>`,
      '/backdrop': `${SHEET}<main style="position:relative"><h1>Top</h1><p style="margin-top:300vh">End</main>`,
      '/closed': `<div id=app></div><script>app.attachShadow({ mode: 'closed' }).innerHTML = '<h1>Shop</h1>'</script>`,
    });
    const [top, end] = [{ expect: { text: 'Top' } }, { expect: { text: 'End' } }];
    const steps = [
      { expect: { frame: 'iframe', text: 'Framed', visible: false } },
      end,
      { click: { text: 'End' } },
      { expect: { text: 'Toast', visible: false } },
      top,
      { expect: { url: '/', exact: true } },
      { open: `${url}/backdrop` },
      top,
      end,
      { open: `${url}/closed` },
    ];
    expect((await vote(browsers, { url, steps })).failure).toBeNull();
  });

  test('a pop-up that is an error names its status', async () => {
    const url = await serve({ '/': '<a href=/gone target=_blank>Pay</a>' });
    const steps = [{ click: { text: 'Pay' } }, { expect: { text: 'not found' }, popup: true }];
    expect((await vote(browsers, { url, steps })).failure?.detail).toContain('status 404');
  });

  test('a click waits for its handler, however that comes, and orders once', async () => {
    const scripts = {
      timer: 'setTimeout(() => go.addEventListener("click", buy), 1000)',
      delegated: 'setTimeout(() => document.addEventListener("click", buy), 1000)',
      chained: 'setTimeout(() => fetch("/slow").then(() => (go.onclick = buy)), 500)',
      // The page is busy from the first look at its button until the timer is overdue.
      overdue: `setTimeout(() => fetch("/slow").then(() => (go.onclick = buy)), 1000);
        const busyUntil = performance.now() + 1100;
        go.closest = () => { while (performance.now() < busyUntil); }`,
      silent: 'document.onclick = () => setTimeout(buy, 500); setInterval(() => {}, 50)',
    };
    const orders: string[] = [];
    const site = await serve({
      '/slow': (_request, response) => void setTimeout(() => response.end(), 700),
      '/order': ({ url = '' }, response) => void (orders.push(url), response.end()),
      ...Object.fromEntries(
        Object.entries(scripts).map(([name, script]) => [
          `/${name}`,
          `<button id=go>Buy</button><script>
          const buy = () => fetch('/order?${name}').then(() => go.after('Thanks')); ${script}</script>`,
        ]),
      ),
    });
    const names = Object.keys(scripts);
    const steps = names.flatMap((name) => [
      { open: `${site}/${name}` },
      { click: button('Buy') },
      { expect: { text: 'Thanks' } },
    ]);
    const { failure } = await browse(browsers, { steps, browser: { stepTimeout: '30s' } });
    expect([failure, orders]).toEqual([null, names.map((name) => `/order?${name}`)]);
  });

  test('a button that never gets a handler is down', async () => {
    const url = await serve({
      '/': '<button>Buy</button><script>setInterval(() => {}, 50)</script>',
    });
    const steps = [{ click: button('Buy') }, { expect: { text: 'Thanks' }, timeout: '2s' }];
    expect((await vote(browsers, { url, steps })).failure?.detail).toMatch(/^3\. expect "Thanks"/);
  });
});
