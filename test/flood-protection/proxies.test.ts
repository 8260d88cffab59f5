/** Real requests through nginx and Caddy, real bans in the kernel and the proxies. Only the agent's clock is virtual. */
// @module-tag scenario
// @module-tag alone
import { pino } from 'pino';
import { because } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { describe, expect, onTestFinished, test } from 'vitest';
import { sendBlocks } from '../../packages/agent/src/ban-helper/client.ts';
import { Defence } from '../../packages/agent/src/traffic/defence.ts';
import { LogReader } from '../../packages/agent/src/traffic/log-source.ts';
import { parseSources, type LogSource } from '../../packages/agent/src/traffic/settings.ts';
import { Sums } from '../../packages/agent/src/traffic/sums.ts';
import { isLongRun } from '../support/long-run.ts';
import { whyNoFloods } from './support/needs.ts';
import { IPV6_CLIENTS, OTHER_PORT, startSite, type Visit } from './support/site.ts';

const why = whyNoFloods();
/** The baseline takes ten of them to learn. */
const ORDINARY_MINUTES = isLongRun ? 24 * 60 : 30;
const BOT = '198.18.200.7';
const NEIGHBOUR = '198.18.200.8';
const many = <T>(length: number, make: (i: number) => T): T[] =>
  Array.from({ length }, (_, i) => make(i));

/** A daily peak, a sale at noon with six times the visitors, a crawler, and a few mistyped passwords. */
function ordinary(minute: number): Visit[] {
  const hour = (minute / 60) % 24;
  const people = 5 + 12 * Math.max(0, Math.sin(((hour - 6) / 16) * Math.PI)) ** 2;
  const visits = many(Math.floor(hour) === 12 ? 6 * people : people, (i): Visit => {
    const n = Math.imul(minute * 131 + i, 2_654_435_761) >>> 8;
    const from = `198.18.${n % 199}.${1 + (n % 251)}`;
    return n % 23 === 0
      ? { from, path: '/login', count: 2 }
      : { from, count: n % 97 === 0 ? 80 : 1 + (n % 7) };
  });
  return Math.floor(hour) === 3 ? [...visits, { from: '198.18.199.1', count: 100 }] : visits;
}

describe.skipIf(because(why?.trim() ?? '', why !== null)).each(['nginx', 'caddy'] as const)(
  `%s${why ?? ''}`,
  (proxy) => {
    test(
      'an ordinary day causes no ban, and each attack is banned',
      { timeout: 1_200_000 },
      async () => {
        const site = await startSite(proxy, 'nftables');
        const ban = { mode: 'enforce', helper: site.socket, maxClientsPercent: 25 };
        const text = JSON.stringify([{ service: 'shop', log: site.log, addresses: 'shown', ban }]);
        const sources = parseSources(text, 'f').logs as [LogSource];
        let minute = 0;
        const now = (): number => Date.UTC(2026, 0, 1) + minute * 60_000 + 49_000;
        // The requests of a minute are sent at once, and count as spread over it.
        let lines = 0;
        const at = (): number => now() - ((lines++ * 7_919) % 49_000);
        const common = { sources, clock: { now, at }, log: pino({ level: 'silent' }) };
        const defence = await Defence.open({ ...common, folder: site.folder });
        defence.bans.obey({ lift: [], protect: [] });
        const sums = new Sums();
        const reader = new LogReader({ ...common, positions: null, sums, floods: defence.watches });
        onTestFinished(() => reader.close());
        await reader.poll(() => false);

        /** Simulates one minute and returns the clients banned in it. */
        async function pass(...attack: Visit[]) {
          const visits = [...ordinary(minute), ...attack];
          expect(await site.visit(visits)).not.toContain(0);
          let unread = visits.reduce((sum, { count = 1 }) => sum + count, 0);
          await until('the log', async () => {
            await reader.poll(() => true);
            for (const { requests } of sums.take()) unread -= requests;
            return unread <= 0 || null;
          });
          await defence.look();
          // A ban is reported once its client's requests have stopped for ten seconds.
          minute += 0.25;
          if (attack.length > 0) await defence.bans.enforce();
          minute += 0.75;
          return defence.bans.takeNews()!.changed.map(({ client, error }) => error ?? client);
        }

        while (minute < ORDINARY_MINUTES) expect(await pass()).toEqual([]);
        expect(site.dropped()).toBe(0);

        expect(await pass({ from: BOT, count: 1_000 })).toEqual([BOT]);
        expect(await pass({ from: '198.18.201.1', path: '/login', count: 180 })).toEqual([
          '198.18.201.1',
        ]);
        expect(
          await pass(...many(40, (i) => ({ from: `198.18.202.${i + 1}`, count: 50 }))),
        ).toEqual(['198.18.202.0/24']);
        const botnet = many(10, (i) => `198.18.${210 + i}.1`);
        expect(new Set(await pass(...botnet.map((from) => ({ from, count: 700 }))))).toEqual(
          new Set(botnet),
        );
        // Spread so thin that no address differs from a visitor: an alert, and no ban.
        expect(await pass(...many(150, (i) => ({ from: `198.18.${i}.254`, count: 30 })))).toEqual(
          [],
        );
        expect([...defence.floods.values()]).toEqual([
          expect.stringMatching(/^15\d addresses made/),
        ]);

        const banned = [BOT, '198.18.201.1', '198.18.202.200', ...botnet];
        expect(await site.statuses(NEIGHBOUR, ...banned)).toEqual([200, ...banned.map(() => 0)]);
        expect(site.dropped()).toBeGreaterThanOrEqual(banned.length);
      },
    );

    test('a deny list rejects only the banned client', async () => {
      const site = await startSite(proxy, 'deny-list');
      const blocks = [BOT, '2001:db8:1::/48'].map((client) => ({ client, seconds: 600 }));
      expect((await sendBlocks(site.socket, blocks)).error, site.helper.log).toBeNull();
      await expect.poll(() => site.statuses(BOT, NEIGHBOUR)).toEqual([403, 200]);
      expect((await sendBlocks(site.socket, [])).error).toBeNull();
      await expect.poll(() => site.statuses(BOT, NEIGHBOUR)).toEqual([200, 200]);
    });
  },
);

test.skipIf(because(why?.trim() ?? '', why !== null))(
  'nftables: IPv6, other ports, a firewall reload, a full list, and expiry',
  async () => {
    const site = await startSite('nginx', 'nftables');
    const block = async (seconds: number | null, ...clients: string[]) =>
      expect(
        await sendBlocks(
          site.socket,
          clients.map((client) => ({ client, seconds })),
        ),
        site.helper.log,
      ).toEqual({ error: null, method: 'nftables' });
    await block(null, '2001:db8:1:1::/64');
    expect(await site.statuses(...IPV6_CLIENTS)).toEqual([0, 0, 200, 200]);
    await block(600, '2001:db8:1:1::/64', '2001:db8:1::/48');
    expect(await site.statuses(...IPV6_CLIENTS)).toEqual([0, 0, 0, 200]);

    site.nft('flush ruleset');
    await block(600, BOT, ...many(4_999, (i) => `198.18.${i >> 8}.${i & 255}`));
    expect(await site.visit([{ from: BOT }, { from: BOT, port: OTHER_PORT }])).toEqual([0, 200]);

    await block(5, BOT);
    await site.helper.end('SIGKILL');
    await expect.poll(() => site.statuses(BOT)).toEqual([200]);
  },
);
