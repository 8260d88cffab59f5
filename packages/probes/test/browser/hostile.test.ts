/** Pages that try to outlast, exhaust or get around the browser. All addresses are this test's own, on loopback. */
// @module-tag scenario
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { because } from '@trustmonitor/testkit';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { promisedMs } from '../../../../test/faults/support/scale.ts';
import { sampleFirst } from '../../../../test/support/long-run.ts';
import { Browsers } from '../../src/index.ts';
import { sizeOf } from '../../src/plugins/process-tree.ts';
import { browse, found, missing, openBrowsers, serve, vote } from '../support/browsing.ts';

const browsers = openBrowsers(512);
afterAll(() => browsers.close());

const NEVER = [{ expect: { text: 'Never' } }];
const DONE = [{ expect: { text: 'Done' } }];
const ENDLESS = [
  ['loops for ever', '<script>for (;;);</script>'],
  [
    'floods the console',
    '<script>setInterval(() => { for (let i = 0; i < 999; i++) console.error(i) })</script>',
  ],
  ['reloads for ever', '<script>location.reload()</script>'],
  ['asks without end', '<script>for (;;) alert(1)</script>'],
  ['opens pop-ups without end', '<script>setInterval(() => open("/"), 20)</script>'],
];

const read = (pid: string, file: string): string => {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'latin1');
  } catch {
    return '';
  }
};

/** Of the browsers that this process has started. */
async function renderers(): Promise<string[]> {
  const { pids } = await sizeOf(process.pid, 1_000);
  return pids.filter((pid) => read(pid, 'cmdline').includes('--type=renderer'));
}

describe.skipIf(because(missing, missing !== ''))('a hostile page', () => {
  test.each(sampleFirst(ENDLESS))(
    'that %s ends in time, and leaves no browser',
    async (_what, page) => {
      const url = await serve({ '/': page });
      const startedAt = performance.now();
      const attempt = await browse(browsers, {
        url,
        steps: NEVER,
        timeout: '20s',
        browser: { stepTimeout: '3s' },
      });
      expect(attempt.outcome).not.toBe('up');
      expect(attempt.failure?.class).toMatch(/step_failed|agent_overloaded|browser_failed/);
      expect(performance.now() - startedAt).toBeLessThan(promisedMs(23_000));
      await expect.poll(renderers).toEqual([]);
    },
  );

  test('that takes all memory is ended, the agent abstains, and the next check runs', async () => {
    const site = await serve({
      '/': '<script>const all = []; setInterval(() => all.length < 24 && all.push(new Uint8Array(2 ** 26).fill(1)), 30)</script>',
      '/well': 'Done',
    });
    const { outcome, failure } = await browse(browsers, {
      url: site,
      steps: NEVER,
      browser: { stepTimeout: '1m' },
    });
    expect([outcome, failure?.class]).toEqual(['abstain', 'browser_failed']);
    expect(failure?.detail).toContain('needs more than 512 MiB');
    expect((await vote(browsers, { url: `${site}/well`, steps: DONE })).outcome).toBe('up');
  });

  test('that downloads without end is cut off, and a file is not saved', async () => {
    let sentBytes = 0;
    const chunk = Buffer.alloc(2 ** 20);
    const site = await serve({
      '/': `<a id=a href=/file download>File</a><script>a.click();
        fetch('/endless').then(({ body }) => body.pipeTo(new WritableStream())).catch(() => document.body.append('Done'))</script>`,
      '/file': 'a file',
      '/endless': (_request, response) => {
        const write = (): void => {
          sentBytes += chunk.length;
          response.write(chunk, (error) => error ?? write());
        };
        write();
      },
    });
    const { warnings } = await browse(browsers, {
      url: site,
      steps: DONE,
      browser: { stepTimeout: '1m' },
    });
    expect(warnings).toContainEqual({
      code: 'page_cut_off',
      detail: expect.stringContaining('64 MiB') as string,
    });
    expect(sentBytes).toBeLessThan(100 * 2 ** 20);
  });

  test('reaches no forbidden address, by any kind of traffic', async () => {
    let reached = 0;
    const tcp = createServer((socket) => void ((reached += 1), socket.destroy()));
    await once(tcp.listen(0, '127.0.0.2'), 'listening');
    const { port } = tcp.address() as AddressInfo;
    const udp = createSocket('udp4').on('message', () => (reached += 1));
    await once(udp.bind(port, '127.0.0.2'), 'listening');
    onTestFinished(() => void (tcp.close(), udp.close()));
    const at = `127.0.0.2:${port}`;
    const site = await serve({
      '/away': (_request, response) =>
        void response.writeHead(302, { location: `http://${at}/` }).end(),
      '/worker.js': (_request, response) =>
        void response
          .writeHead(200, { 'content-type': 'text/javascript' })
          .end(`fetch('http://${at}/').catch(() => postMessage(0))`),
      '/': `<link rel=preconnect href="http://${at}"><link rel=dns-prefetch href="//${at}">
        <img src="http://${at}/"><iframe src="http://${at}/"></iframe>
        <script>
          const failed = (start) => new Promise(start);
          navigator.sendBeacon('http://${at}/');
          open('http://${at}/');
          const peer = new RTCPeerConnection({ iceServers: [{ urls: 'stun:${at}' },
            { urls: 'turn:${at}?transport=tcp', username: 'a', credential: 'b' }] });
          peer.createDataChannel('a');
          Promise.allSettled([
            fetch('http://${at}/'), fetch('/away'), new WebTransport('https://${at}/').ready,
            failed((done) => (new WebSocket('ws://${at}/').onerror = done)),
            failed((done) => (new Worker('/worker.js').onmessage = done)),
            peer.setLocalDescription().then(() => failed((done) => setTimeout(done, 1000))),
          ]).then(() => document.body.append('Done'));
        </script>`,
    });
    const { failure, warnings } = await vote(browsers, {
      url: site,
      steps: DONE,
      browser: { stepTimeout: '1m' },
    });
    expect(failure).toBeNull();
    expect(warnings.map(({ code }) => code)).toContain('address_blocked');
    expect(reached).toBe(0);
  });

  test('runs in the sandbox, not as root, with no network and no sight of this machine’s files', async () => {
    let release = (): void => undefined;
    const held = new Promise<void>((resolve) => (release = resolve));
    const site = await serve({
      '/': (_request, response) => void held.then(() => response.end('Done')),
    });
    const browsing = browse(browsers, { url: site, browser: { stepTimeout: '1m' } });
    // The renderer of the first blank page ends, so each poll lists them again.
    await expect
      .poll(async () => read((await renderers())[0] ?? 'none', 'status'))
      .toMatch(/^Seccomp:\s+2$/m);
    const { pids } = await sizeOf(process.pid, 1_000);
    const browser = pids.findLast(
      (pid) =>
        /^[^\0]*chrom[^]*--remote-debugging-pipe/.test(read(pid, 'cmdline')) &&
        !read(pid, 'cmdline').includes('--type='),
    )!;
    expect(read(browser, 'status')).toMatch(/^Uid:\s+[1-9]/m);
    expect(
      read(browser, 'net/dev')
        .match(/^\s*\w+:/gm)
        ?.map((name) => name.trim()),
    ).toEqual(['lo:']);
    const mounted = read(browser, 'mountinfo')
      .trim()
      .split('\n')
      .map((line) => line.split(' ')[4] ?? '');
    const allowed =
      /^\/$|^\/(?:dev|proc|tmp$|usr\/(?!local)|etc\/|var\/cache\/fontconfig|opt\/google)/;
    expect(mounted.filter((path) => !allowed.test(path))).toEqual([]);
    // A crash is no verdict on the page.
    process.kill(Number(browser), 'SIGKILL');
    expect((await browsing).failure?.class).toBe('browser_failed');
    release();
  });

  test('abstains if the machine stalls while a step waits', async () => {
    let isAsked = (): void => undefined;
    const asked = new Promise<void>((resolve) => (isAsked = resolve));
    const site = await serve({ '/': () => isAsked() });
    const own = new Browsers('launch' in found ? found.launch : { command: [] }, browsers.limits);
    onTestFinished(() => own.close());
    browsers.close();
    const browsing = browse(own, { url: site, browser: { stepTimeout: '3s' } });
    await asked;
    const { pids } = await sizeOf(process.pid, 1_000);
    const runners = pids.filter((pid) => /^[^\0]*node\0.*runner\/main/.test(read(pid, 'cmdline')));
    for (const pid of runners) process.kill(Number(pid), 'SIGSTOP');
    setTimeout(() => runners.map((pid) => process.kill(Number(pid), 'SIGCONT')), 3_000);
    expect((await browsing).failure?.detail).toContain('this machine is too slow');
  });
});
