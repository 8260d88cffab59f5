/** `dnssec` on real zones, with the verdicts of BIND's delv and of Unbound beside its own. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { DAY_MS } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createGuard } from '../../src/index.ts';
import { startDnsServer } from '../support/dns-server.ts';
import { checkOf, type Monitored, probeAt, using, wordFor } from '../support/probing.ts';
import { debianProgram } from '../support/program.ts';
import { startSignedZones, type Zone } from '../support/signed-zones.ts';

const ALGORITHMS = ['RSASHA1', 'RSASHA256', 'RSASHA512', 'ECDSAP384SHA384', 'ED25519', 'ED448'];
const ZONES: readonly Zone[] = [
  ...ALGORITHMS.map((algorithm) => ({ name: `${algorithm.toLowerCase()}.lab.`, algorithm })),
  {
    name: 'good.lab.',
    records: [
      '@ A 192.0.2.9\n@ A 192.0.2.10\n@ AAAA 2001:db8::1\n@ MX 20 Mail.Good.LAB.\n@ MX 3 b\nnull MX 0 .',
      `@ TXT "b" "\\200"\n@ TXT ""\n@ CAA 128 issue "ca.example"\n_a._tcp SRV 1 2 3 Host`,
      ...Array.from({ length: 9 }, (_, i) => `long TXT "${String(i).repeat(250)}"`),
      '*.any A 192.0.2.2\na.b.c A 192.0.2.3\nold DNAME c.good.lab.',
      'www CNAME good.lab.\ncdn CNAME plain.lab.\nbad CNAME expired.lab.\nbare CNAME stripped.lab.',
    ].join('\n'),
  },
  { name: 'expired.lab.', valid: [-30, -2] },
  { name: 'early.lab.', valid: [2, 30] },
  { name: 'soon.lab.', valid: [-28, 2] },
  { name: 'rolled.lab.', ds: 'of another key' },
  { name: 'changed.lab.', afterSigning: (zone) => zone.replace('192.0.2.1', '192.0.2.66') },
  { name: 'stripped.lab.', afterSigning: (zone) => zone.replace(/^.*RRSIG\sA .*$/m, '') },
  {
    name: 'moved.lab.',
    afterSigning: (zone) => zone.replace(/^.*\t(?:RRSIG|DNSKEY|NSEC)\t.*$/gm, ''),
  },
  { name: 'below.island.lab.' },
  { name: 'island.lab.', ds: 'none' },
  { name: 'plain.lab.', algorithm: null },
  { name: 'lab.', records: 'ns A 127.0.0.1' },
  { name: '.', records: '' },
];

type Type = NonNullable<NonNullable<Monitored['dnssec']>['recordType']>;
type Verdict = 'secure' | 'insecure' | 'bogus';
const secure = (host: string, type: Type = 'A') => [host, type, 'secure', 'up', /^$/] as const;
const CASES: readonly (readonly [string, Type, Verdict, string, RegExp])[] = [
  ...ALGORITHMS.map((algorithm) => secure(`${algorithm}.lab`)),
  ...(['A', 'AAAA', 'MX', 'TXT', 'CAA', 'SOA', 'NS'] as const).map((type) =>
    secure('good.lab', type),
  ),
  ...['x.y.any', 'a.b.c', 'a.b.old', 'www'].map((label) => secure(`${label}.good.lab.`)),
  secure('www.good.lab', 'CNAME'),
  secure('null.good.lab', 'MX'),
  secure('long.good.lab', 'TXT'),
  secure('_a._tcp.good.lab', 'SRV'),
  ['cdn.good.lab', 'A', 'insecure', 'up', /^$/],
  ['bad.good.lab', 'A', 'bogus', 'dnssec_bogus', /records of expired.lab expired on 20/],
  ['bare.good.lab', 'A', 'bogus', 'dnssec_bogus', /A records of stripped.lab have no signature/],
  ['expired.lab', 'A', 'bogus', 'dnssec_bogus', /expired on 20/],
  ['early.lab', 'A', 'bogus', 'dnssec_bogus', /not valid before 20/],
  ['rolled.lab', 'A', 'bogus', 'dnssec_bogus', /no key of rolled.lab matches its DS record/],
  ['changed.lab', 'A', 'bogus', 'dnssec_bogus', /does not match them/],
  ['stripped.lab', 'A', 'bogus', 'dnssec_bogus', /have no signature/],
  ['moved.lab', 'A', 'bogus', 'dnssec_bogus', /has a DS record, but no DNSKEY records/],
  ['island.lab', 'A', 'insecure', 'dnssec_unsigned', /lab has no DS record for island.lab/],
  ['below.island.lab', 'A', 'insecure', 'dnssec_unsigned', /no DS record for island.lab/],
  ['plain.lab', 'A', 'insecure', 'dnssec_unsigned', /no DS record for plain.lab/],
];

const lacksTools = ['nsd', 'unbound', 'ldns-signzone', 'delv'].some((one) => !debianProgram(one));

describe.skipIf(because('needs nsd, unbound, ldnsutils and delv', lacksTools))(
  'real zones',
  { tags: 'scenario' },
  () => {
    let tree: Awaited<ReturnType<typeof startSignedZones>>;
    beforeAll(async () => void (tree = await startSignedZones(ZONES)));
    afterAll(() => tree.close());

    const probe = (host: string, dnssec: Monitored['dnssec'] = {}) =>
      probeAt(
        { type: 'dnssec', host, dnssec: { trustAnchors: [tree.anchors.get('.')!], ...dnssec } },
        { resolver: { servers: [`127.0.0.1:${tree.resolver}`] } },
      );

    async function judges(host: string, type: string): Promise<Record<string, Verdict>> {
      const ask = (program: string, ...args: string[]) =>
        promisify(execFile)(program, ['@127.0.0.1', '-p', `${tree.resolver}`, ...args, host, type]);
      const unbound = (await ask('dig', '+dnssec')).stdout;
      const delv = (await ask('delv', '-a', tree.delvAnchors, '+cdflag')).stdout;
      const verdict = (isAnswered: boolean, isSecure: boolean): Verdict =>
        isAnswered ? (isSecure ? 'secure' : 'insecure') : 'bogus';
      return {
        unbound: verdict(unbound.includes('NOERROR'), /flags:[^;]* ad/.test(unbound)),
        delv: verdict(
          new RegExp(`\\sIN\\s+${type}\\s`).test(delv),
          !delv.includes('unsigned answer'),
        ),
      };
    }

    it.each(CASES)('%s %s is %s', async (host, recordType, verdict, word, detail) => {
      const attempt = await probe(host, { recordType });
      expect(attempt.failure?.detail ?? '').toMatch(detail);
      expect([wordFor(attempt), attempt.outcome]).toEqual([word, word === 'up' ? 'up' : 'down']);
      expect(await judges(host, recordType)).toEqual({ unbound: verdict, delv: verdict });
    });

    it('is down for a name or records that do not exist', async () => {
      expect(wordFor(await probe('none.good.lab'))).toBe('dns_nxdomain');
      expect(wordFor(await probe('soon.lab', { recordType: 'MX' }))).toBe('dns_failure');
    });

    it("reports when the zone's own signatures end", async () => {
      const { findings = [] } = await probe('soon.lab');
      const ends = findings.map(({ values: { zone = [], until = [] } }) => [
        zone.join(),
        Math.round((Date.parse(until.join()) - Date.now()) / DAY_MS),
      ]);
      expect(ends).toEqual([
        ['soon.lab', 2],
        ['soon.lab', 2],
      ]);
    });

    it('validates a private zone at its own server', async () => {
      const server = `127.0.0.1:${tree.authority}`;
      const at = (zone: string) => probe(zone, { server, trustAnchors: [tree.anchors.get(zone)!] });
      expect(wordFor(await at('island.lab.'))).toBe('up');
      expect(wordFor(await at('expired.lab.'))).toBe('dnssec_bogus');
    });

    it('abstains if the root is not the one that it knows', async () => {
      const resolver = { servers: [`127.0.0.1:${tree.resolver}`] };
      const { outcome, failure } = await probeAt(
        { type: 'dnssec', host: 'good.lab' },
        { resolver },
      );
      expect([outcome, failure?.detail]).toEqual([
        'abstain',
        expect.stringContaining('20326, 38696'),
      ]);
    });
  },
);

it('abstains behind a resolver that drops DNSSEC records, and guards a named one', async () => {
  const { address } = await using(startDnsServer(() => ({})));
  const monitor: Monitored = { type: 'dnssec', host: 'shop.example' };
  const { outcome, failure } = await probeAt(monitor, { resolver: { servers: [address] } });
  expect([outcome, failure?.detail]).toEqual([
    'abstain',
    expect.stringContaining('`dnssec.server`'),
  ]);
  const guard = createGuard({ allow: [] });
  const named = await probeAt({ ...monitor, dnssec: { server: address } }, { guard });
  expect(wordFor(named)).toBe('blocked_target');
});

it.each([
  ['a.example. DNSKEY 257 3 13 AAAA', 'must be a DS record'],
  ['a.example. DS 1 13 2 00ff', 'must be a DS record'],
  [`b.example. DS 1 13 2 ${'0'.repeat(64)}`, 'a zone that contains a.example'],
])('refuses the trust anchor %s', (anchor, words) => {
  const monitor: Monitored = {
    type: 'dnssec',
    host: 'A.example.',
    dnssec: { trustAnchors: [anchor] },
  };
  expect(() => checkOf(monitor)).toThrow(words);
});
