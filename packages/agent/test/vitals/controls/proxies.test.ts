/** Whether an agent blames a target or the proxy before it. The proxy answers in Squid's words, and connects nowhere. */
import { createGuard, runCheck } from '@trustmonitor/probes';
import { completeMonitorWithSecrets } from '@trustmonitor/protocol';
import { startNameServer } from '@trustmonitor/testkit/targets';
import { expect, onTestFinished, test } from 'vitest';
import { startTarget } from '../../kit/target.ts';
import { startControls } from './kit.ts';

const CANARY = { kind: 'tcp', host: 'canary.test', port: 80 } as const;

async function startBehindProxy(hosts: readonly string[]) {
  const squid = { findError: (_host: string): string | null => null };
  const proxy = await startTarget(({ url = '', headers }, response) => {
    const isLoggedIn = headers['proxy-authorization'] === `Basic ${btoa('me:secret')}`;
    const error = squid.findError(new URL(url).hostname);
    if (!isLoggedIn) response.writeHead(407).end();
    else if (error === null) response.end();
    else response.writeHead(error.includes('DENIED') ? 403 : 503, { 'x-squid-error': error }).end();
  });
  // As is usual behind a proxy, the agent's own resolver knows no public name.
  const names = await startNameServer(() => 'servfail');
  onTestFinished(() => proxy.stop().then(() => names.close()));
  const agent = await startControls({ canaries: [CANARY] });
  const probe = async (host: string): Promise<string> => {
    const http = { proxy: { url: proxy.url, username: 'me', password: 'secret' } };
    const input = { name: host, url: `http://${host}/`, http, retries: 0 };
    const { monitor, secrets } = completeMonitorWithSecrets(input);
    const { check } = monitor;
    const beganAt = performance.now();
    const attempts = await runCheck(check, {
      deadlineAt: beganAt + 120_000,
      signal: new AbortController().signal,
      guard: createGuard({ allow: ['127.0.0.0/8'] }),
      resolver: { servers: [names.server], hostsFile: null },
      secrets,
    });
    const last = attempts.at(-1)!;
    const judged = await agent.controls.judge({ beganAt, check, last, secrets });
    return judged?.fault?.kind ?? last.outcome;
  };
  for (const host of hosts) expect(await probe(host)).toBe('up');
  return { squid, probe, agent };
}

test.each([
  ['its line drops', 'ERR_CONNECT_FAIL 110'],
  ['it has no route', 'ERR_CONNECT_FAIL 101'],
  ['its resolver fails', 'ERR_DNS_FAIL 0'],
])('the proxy is at fault if %s, and a site is down if only that fails so', async (_, error) => {
  const [lost, twin] = [
    await startBehindProxy(['shop.test']),
    await startBehindProxy(['shop.test']),
  ];
  lost.squid.findError = () => error;
  twin.squid.findError = (host) => (host === 'shop.test' ? error : null);
  expect([await lost.probe('shop.test'), await twin.probe('shop.test')]).toEqual(['proxy', 'down']);
  expect([lost.agent.listFaults(), twin.agent.listFaults()]).toEqual([['proxy'], []]);
});

test('a canary that the proxy forbids has no say', async () => {
  const { squid, probe } = await startBehindProxy(['shop.test']);
  squid.findError = (host) =>
    host === CANARY.host ? 'ERR_ACCESS_DENIED 0' : 'ERR_CONNECT_FAIL 111';
  expect(await probe('shop.test')).toBe('down');
});
