/** By default, the addresses of a name are tried in turn. */
import http from 'node:http';
import { networkInterfaces } from 'node:os';
import { because } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { AddressBook, type AddressTurns, type Attempt } from '../../src/index.ts';
import { startDnsServer } from '../support/dns-server.ts';
import { type Monitored, probeAt, using } from '../support/probing.ts';

const [A, B, C, V6] = ['127.0.0.31', '127.0.0.32', '127.0.0.33', '::1'] as const;

/** `answers` has the status of each address that listens. 0 never answers, and 302 leads to `www.test`, which is at C. */
async function serve(answers: Record<string, number>, records: readonly string[] = [B, A]) {
  const port = await freePort();
  const requests: string[] = [];
  for (const address of Object.keys(answers)) {
    const server = http.createServer((_, response) => {
      requests.push(address);
      const status = answers[address]!;
      if (status > 0) response.writeHead(status, { location: `http://www.test:${port}/` }).end();
    });
    await new Promise<void>((resolve) => server.listen(port, address, resolve));
    onTestFinished(() => server.close().closeAllConnections());
  }
  const dns = await using(
    startDnsServer(({ name, type }) => {
      if (type !== 'A' && type !== 'AAAA') return {};
      const all = name === 'www.test' ? [C] : records;
      const own = all.filter((one) => one.includes(':') === (type === 'AAAA'));
      return { answers: own.map((data) => ({ type, name, data })) };
    }),
  );
  const book = new AddressBook();
  const check = (more: Partial<Monitored> = {}, turns: Partial<AddressTurns> = {}) => {
    const isWayOpen = () => Promise.resolve(true);
    return probeAt(
      { url: `http://shop.test:${port}/`, timeout: '60s', interval: '1m', ...more },
      {
        withinMs: 60_000,
        resolver: { servers: [dns.address] },
        turns: { book, isRoutine: true, isCrowded: false, isWayOpen, ...turns },
      },
    );
  };
  const repeat = async (count: number, ...settings: Parameters<typeof check>) => {
    const attempts: Attempt[] = [];
    while (attempts.length < count) attempts.push(await check(...settings));
    return attempts;
  };
  return { requests, check, repeat };
}

/** Returns a way to skip time. */
function moveClock(): (ms: number) => void {
  const now = performance.now.bind(performance);
  let skippedMs = 0;
  const spy = vi.spyOn(performance, 'now').mockImplementation(() => now() + skippedMs);
  onTestFinished(() => spy.mockRestore());
  return (ms) => void (skippedMs += ms);
}

const outcomes = (all: Attempt[]) => new Set(all.map(({ outcome }) => outcome));
const details = (all: Attempt[]) =>
  all.flatMap(({ warnings }) => warnings.map((one) => one.detail));

describe.skipIf(because('macOS has only one IPv4 loopback address', process.platform === 'darwin'))(
  'the addresses of a name',
  () => {
    it('are all tried, with one request for each check', async () => {
      const site = await serve({ [A]: 200, [B]: 200, [C]: 200 }, [C, B, A]);
      expect(details(await site.repeat(9))).toEqual([]);
      expect(site.requests).toEqual([A, B, A, A, C, A, A, B, A]);
    });

    it('warn if one fails, which soon gets a tenth of the checks, and end that when it passes', async () => {
      const answers = { [A]: 200, [B]: 502 };
      const site = await serve(answers);
      const attempts = await site.repeat(25);
      expect(outcomes(attempts)).toEqual(new Set(['up']));
      expect(details(attempts)).toEqual(Array(6).fill(`${B}: HTTP 502 Bad Gateway; ${A} answered`));
      expect(site.requests).toHaveLength(31);
      expect(attempts[1]?.findings?.[0]?.values).toMatchObject({ address: [B], works: [A] });
      answers[B] = 200;
      const later = await site.repeat(10);
      expect([details(later), later.at(-1)?.response?.address]).toEqual([[], B]);
    });

    it('take over from one that fails, and a single failure there leads not back to it', async () => {
      const answers = { [A]: 502, [B]: 200 };
      const site = await serve(answers);
      const first = await site.repeat(6);
      expect(first.map(({ outcome }) => outcome).join()).toBe('down,up,up,up,up,up');
      answers[B] = 500;
      expect((await site.check()).outcome).toBe('down');
      answers[B] = 200;
      expect((await site.check()).outcome).toBe('up');
    });

    it('report the first one often enough for a warning, if it refuses connections', async () => {
      const site = await serve({ [B]: 200 });
      const attempts = await site.repeat(6);
      expect(outcomes(attempts)).toEqual(new Set(['up']));
      const named = attempts.flatMap(({ findings = [] }) => findings.map(({ values }) => values));
      expect(named).toMatchObject(Array(4).fill({ address: [A], works: [B] }));
    });

    it('report one again after a minute, if extra rounds brought its failures within seconds', async () => {
      const skip = moveClock();
      const site = await serve({ [A]: 502, [B]: 200, [C]: 200 }, [A, B, C]);
      expect(details(await site.repeat(6))).toHaveLength(3);
      skip(60_000);
      expect(details([await site.check()])).toEqual([`${A}: HTTP 502 Bad Gateway; ${B} answered`]);
      skip(60_000);
      expect(details(await site.repeat(3))).toEqual([]);
    });

    it('get every second check of an agent whose region takes turns with two others', async () => {
      const skip = moveClock();
      const site = await serve({ [A]: 200, [B]: 200, [C]: 200 }, [A, B, C]);
      for (let i = 0; i < 6; i++) {
        await site.check();
        skip(90_000);
      }
      expect(site.requests).toEqual([A, B, A, C, A, B]);
    });

    it('get no further request when all fail', async () => {
      const site = await serve({ [A]: 502, [B]: 502 });
      expect(outcomes(await site.repeat(8))).toEqual(new Set(['down']));
      expect(site.requests).toHaveLength(8);
    });

    it('are tried at a host that redirects', async () => {
      const answers = { [A]: 302, [B]: 502, [C]: 200 };
      const site = await serve(answers);
      expect(details(await site.repeat(2))).toEqual([`${B}: HTTP 502 Bad Gateway; ${A} answered`]);
      answers[B] = 302;
      expect((await site.check()).findings).toMatchObject([
        { detail: `${B} answered for shop.test` },
      ]);
    });

    it('never get an order twice', async () => {
      const site = await serve({ [A]: 200, [B]: 502 });
      const attempts = await site.repeat(8, { http: { method: 'POST' } });
      expect(attempts.filter(({ outcome }) => outcome === 'down')).toHaveLength(1);
      expect(site.requests).toHaveLength(8);
    });

    it('stay the same for the repeat of a 503 that may be a rate limit', async () => {
      const site = await serve({ [A]: 503, [B]: 200 });
      await site.repeat(3, {}, { isCrowded: true });
      expect(site.requests).toEqual([A, A, B]);
    });

    it('stay the same while a verdict waits', async () => {
      const site = await serve({ [A]: 200, [B]: 502 });
      await site.repeat(4, {}, { isRoutine: false });
      expect(site.requests).toEqual([A, A, A, A]);
    });

    it('confirm elsewhere a check that still hangs', async () => {
      const site = await serve({ [A]: 0, [B]: 200 });
      void site.check();
      await expect.poll(() => site.requests).toEqual([A]);
      expect((await site.check()).response?.address).toBe(B);
    });

    it.each([true, false])('of IPv6 are blamed only if the agent has it: %s', async (hasIpv6) => {
      const site = await serve({ [A]: 200 }, [A, V6]);
      const isWayOpen = () => Promise.resolve(hasIpv6);
      const attempts = await site.repeat(12, { assertions: ['warnings == 0'] }, { isWayOpen });
      expect(outcomes(attempts)).toEqual(new Set(['up']));
      // A machine without IPv6 has no route there, which is never the site's fault either.
      const own = Object.values(networkInterfaces()).flat();
      const isBlamed = hasIpv6 && own.some((one) => one?.address === V6);
      const blamed = details(attempts).map((one) => one.split(': ')[0]);
      expect(blamed).toEqual(isBlamed ? [V6, V6, V6, V6] : []);
      expect(site.requests).toHaveLength(12);
    });
  },
);
