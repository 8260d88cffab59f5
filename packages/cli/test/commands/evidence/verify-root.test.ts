/** A root published in DNS is downloaded and verified by its fingerprint. */
import { once } from 'node:events';
import { Resolver } from 'node:dns/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { rootFingerprint } from '@trustmonitor/evidence';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { incidentFixture } from '../../../../evidence/test/fixture/incident.ts';
import { startDnsServer, type DnsServer } from '../../../../probes/test/support/dns-server.ts';
import { dnsRecordOf, readRoot } from '../../../src/commands/evidence/verify/root.ts';

const { root } = incidentFixture().net;
const site = createServer((_request, response) => response.end(JSON.stringify(root)));
const resolver = new Resolver({ timeout: 120_000, tries: 1 });
const records = new Map<string, string>();
let dns: DnsServer;

beforeAll(async () => {
  site.listen(0, '127.0.0.1');
  await once(site, 'listening');
  const url = `http://127.0.0.1:${(site.address() as AddressInfo).port}`;
  const record = /"(.*)"$/.exec(dnsRecordOf(root, url))?.[1] ?? '';
  records.set('_trustmonitor.good.example', record);
  const other = rootFingerprint({ ...root, network: 'other' });
  records.set('_trustmonitor.changed.example', record.replace(rootFingerprint(root), other));
  records.set('_trustmonitor.mail.example', 'v=spf1 -all');
  dns = await startDnsServer(({ name }) => {
    const data = records.get(name);
    if (data === undefined) return { rcode: 3 };
    // Name servers cut long texts into parts.
    return { answers: [{ type: 'TXT', name, data: [data.slice(0, 20), data.slice(20)] }] };
  });
  resolver.setServers([dns.address]);
});
afterAll(async () => {
  site.closeAllConnections();
  site.close();
  await dns.close();
});

test('is accepted if its fingerprint matches the record', async () => {
  expect(await readRoot('dns:good.example', resolver)).toEqual(root);
});

test.each([
  ['changed.example', /has the root .* and _trustmonitor\.changed\.example names/],
  ['mail.example', /has no record "v=trustmonitor1; root=/],
  ['missing.example', /_trustmonitor\.missing\.example has no TXT record \(ENOTFOUND\)/],
])('is refused for %s', async (domain, reason) => {
  await expect(readRoot(`dns:${domain}`, resolver)).rejects.toThrow(reason);
});
