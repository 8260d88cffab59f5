import { freePort } from '@trustmonitor/testkit/targets';
import type { Answer } from 'dns-packet';
import { describe, expect, it } from 'vitest';
import { startDnsServer } from '../support/dns-server.ts';
import { type Monitored, probeAt, using, wordFor } from '../support/probing.ts';

describe('dns', () => {
  const records: Record<string, Answer> = {
    A: { type: 'A', name: 'n.test', data: '192.0.2.7' },
    AAAA: { type: 'AAAA', name: 'n.test', data: '2001:db8::7' },
    CNAME: { type: 'CNAME', name: 'n.test', data: 'alias.test' },
    MX: { type: 'MX', name: 'n.test', data: { preference: 10, exchange: 'mail.test' } },
    TXT: { type: 'TXT', name: 'n.test', data: ['v=spf1 ', '-all'] },
    NS: { type: 'NS', name: 'n.test', data: 'ns.test' },
    SOA: {
      type: 'SOA',
      name: 'n.test',
      data: {
        mname: 'ns.test',
        rname: 'root.test',
        serial: 7,
        refresh: 1,
        retry: 2,
        expire: 3,
        minimum: 4,
      },
    },
    SRV: {
      type: 'SRV',
      name: 'n.test',
      data: { priority: 1, weight: 2, port: 443, target: 'srv.test' },
    },
    CAA: { type: 'CAA', name: 'n.test', data: { flags: 0, tag: 'issue', value: 'ca.test' } },
    PTR: { type: 'PTR', name: 'n.test', data: 'host.test' },
  };
  const presented: Record<string, string> = {
    A: '192.0.2.7',
    AAAA: '2001:db8::7',
    CNAME: 'alias.test',
    MX: '10 mail.test',
    TXT: 'v=spf1 -all',
    NS: 'ns.test',
    SOA: 'ns.test root.test 7 1 2 3 4',
    SRV: '1 2 443 srv.test',
    CAA: '0 issue "ca.test"',
    PTR: 'host.test',
  };
  const query = (
    server: string,
    more: Partial<Monitored['dns']> = {},
    rest: Partial<Monitored> = {},
  ): Monitored => ({
    type: 'dns',
    host: 'n.test',
    dns: { server, ...more },
    ...rest,
  });

  it.each(Object.keys(records))('queries %s', async (type) => {
    const server = await using(startDnsServer(() => ({ answers: [records[type]!] })));
    const assertions = [
      `dns.answers contains ${JSON.stringify(presented[type])}`,
      'dns.count == 1',
      'dns.rcode == NOERROR',
    ];
    const attempt = await probeAt(
      query(server.address, { recordType: type as 'A' }, { assertions }),
    );
    expect(attempt.failure).toBeNull();
    expect(attempt.response?.dns).toMatchObject({
      transport: 'udp',
      authoritative: true,
      answers: [presented[type]],
    });
  });

  it('uses TCP for a truncated answer, or if configured', async () => {
    const server = await using(
      startDnsServer((_question, transport) =>
        transport === 'udp' ? { truncated: true } : { answers: [records['A']!] },
      ),
    );
    for (const transport of ['auto', 'tcp'] as const) {
      const attempt = await probeAt(query(server.address, { transport }));
      expect(attempt.failure, transport).toBeNull();
      expect(attempt.response?.dns?.transport).toBe('tcp');
    }
  });

  it.each([
    [{ rcode: 3 }, 'dns_nxdomain'],
    [{ rcode: 2 }, 'dns_failure'],
    [{}, 'dns_failure'],
    [{ raw: Buffer.from('x') }, 'protocol_error'],
  ] as const)('%j is %s', async (reply, expected) => {
    const server = await using(startDnsServer(() => reply));
    expect(wordFor(await probeAt(query(server.address)))).toBe(expected);
  });

  it('can assert that a name does not exist', async () => {
    const server = await using(startDnsServer(() => ({ rcode: 3 })));
    expect(
      wordFor(await probeAt(query(server.address, {}, { assertions: ['dns.rcode == NXDOMAIN'] }))),
    ).toBe('up');
  });

  it('ignores answers to other queries', async () => {
    const server = await using(startDnsServer(() => ({ answers: [records['A']!], foreign: true })));
    expect(wordFor(await probeAt(query(server.address), { withinMs: 500 }))).toBe('dns_timeout');
  });

  it('retries when an answer is lost', async () => {
    let queries = 0;
    const server = await using(
      startDnsServer(() => (queries++ === 0 ? null : { answers: [records['A']!] })),
    );
    expect(wordFor(await probeAt(query(server.address)))).toBe('up');
    expect(queries).toBe(2);
  });

  it('detects an unreachable server', async () => {
    const server = `127.0.0.1:${await freePort()}`;
    expect(['connect_refused', 'dns_timeout']).toContain(
      wordFor(await probeAt(query(server), { withinMs: 500 })),
    );
    expect(wordFor(await probeAt(query(server, { transport: 'tcp' })))).toBe('connect_refused');
  });

  it('retries without EDNS for an old server', async () => {
    const server = await using(
      startDnsServer((_question, _transport, { additionals = [] }) =>
        // Such servers answer FORMERR.
        additionals.length > 0 ? { rcode: 1 } : { answers: [records['A']!] },
      ),
    );
    const attempt = await probeAt(query(server.address));
    expect(attempt.failure).toBeNull();
    expect(attempt.warnings).toMatchObject([{ code: 'dns_without_edns' }]);
  });

  describe('with the name servers of the agent', () => {
    const own = (...servers: string[]) => ({ resolver: { servers } });
    const record = { type: 'dns', host: 'n.test' } as const;

    it('tries the next one if one is unreachable or returns an error', async () => {
      const good = await using(startDnsServer(() => ({ answers: [records['A']!] })));
      const unable = await using(startDnsServer(() => ({ rcode: 5 })));
      const absent = `127.0.0.1:${await freePort()}`;
      for (const first of [absent, unable.address]) {
        const attempt = await probeAt(record, own(first, good.address));
        expect(attempt.failure).toBeNull();
        expect(attempt.response?.dns?.server).toBe(good.address);
      }
    });

    it('tries the next one if one is silent', async () => {
      const silent = await using(startDnsServer(() => null));
      const good = await using(startDnsServer(() => ({ answers: [records['A']!] })));
      const attempt = await probeAt(record, {
        ...own(silent.address, good.address),
        withinMs: 1_000,
      });
      expect(wordFor(attempt)).toBe('up');
    });

    it('treats NXDOMAIN as final', async () => {
      const first = await using(startDnsServer(() => ({ rcode: 3 })));
      const second = await using(startDnsServer(() => ({ answers: [records['A']!] })));
      expect(wordFor(await probeAt(record, own(first.address, second.address)))).toBe(
        'dns_nxdomain',
      );
      expect(second.questions).toEqual([]);
    });

    it('abstains if none is reachable', async () => {
      const absent = `127.0.0.1:${await freePort()}`;
      const attempt = await probeAt(record, own(absent));
      expect(attempt).toMatchObject({ outcome: 'abstain', failure: { attribution: 'network' } });
      const site = await probeAt({ url: 'http://shop.test/' }, own(absent));
      expect(site).toMatchObject({ outcome: 'abstain', failure: { attribution: 'network' } });
    });
  });

  it.each([
    ['münchen.test', undefined, 'A', 'xn--mnchen-3ya.test'],
    ['_dmarc.Shop.test.', 'TXT', 'TXT', '_dmarc.shop.test'],
    ['192.0.2.7', undefined, 'PTR', '7.2.0.192.in-addr.arpa'],
    [
      '2001:db8::7',
      undefined,
      'PTR',
      '7.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.8.b.d.0.1.0.0.2.ip6.arpa',
    ],
  ] as const)('queries %s as %s', async (host, recordType, type, name) => {
    const server = await using(startDnsServer(() => ({ rcode: 3 })));
    const dns = { server: server.address, ...(recordType && { recordType }) };
    await probeAt({ type: 'dns', host, dns });
    expect(server.questions).toMatchObject([
      { type, name: expect.stringMatching(new RegExp(name, 'i')) },
    ]);
  });

  it.each([
    ['NS', 'dns.answers == "ns.test."'],
    ['MX', 'dns.answers contains "10 mail.test."'],
    ['NS', 'dns.answers matches "^ns[.]test[.]$"'],
    ['NS', 'dns.answers matches "^ns[.]test$"'],
    ['SOA', 'dns.answers contains "ns.test. root.test. 7 1 2 3 4"'],
    ['SRV', 'dns.answers == "1 2 443 srv.test."'],
  ] as const)('compares %s with and without the final dot: %s', async (recordType, assertion) => {
    const server = await using(startDnsServer(() => ({ answers: [records[recordType]!] })));
    const attempt = await probeAt(
      query(server.address, { recordType }, { assertions: [assertion] }),
    );
    expect(attempt.failure).toBeNull();
    const negated = assertion.replace(/ (==|contains|matches) /, (_, op: string) =>
      op === '==' ? ' != ' : ` not ${op} `,
    );
    const other = query(server.address, { recordType }, { assertions: [negated] });
    expect(wordFor(await probeAt(other))).toBe('assertion_failed');
  });
});
