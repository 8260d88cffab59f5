import { EMPTY_SERVER } from '../support/dns.ts';
import type { Outage } from '../support/stage.ts';

export const DNS: readonly Outage[] = [
  {
    id: 'record-deleted',
    truth: /^the DNS zone record-deleted/,
    begin: (stage) => stage.publish(),
  },
  {
    id: 'record-deleted-after-deploy',
    truth: /^the DNS zone/,
    prepare: (stage) => stage.deploy(),
    begin: (stage) => stage.publish(),
  },
  {
    id: 'record-of-wrong-type',
    truth: /^the DNS zone/,
    begin: (stage) => stage.publish('www TXT "moved"'),
  },
  {
    id: 'domain-expired',
    truth: /^the DNS zone example$/,
    begin: ({ dns, site }) => dns.delegate(site.domain.name, null),
  },
  {
    id: 'name-server-off',
    truth: /^the name servers/,
    begin: ({ lab, site }) => lab.filter('backbone', site.domain.server),
  },
  {
    id: 'lame-delegation',
    truth: /^the delegation/,
    begin: ({ dns, site }) => dns.delegate(site.domain.name, EMPTY_SERVER),
  },
  {
    id: 'signed',
    truth: /^DNSSEC/,
    begin: ({ dns, site }) =>
      dns.publish(site.domain, [`www A ${site.address()}`], { isExpired: true }),
  },
  {
    id: 'dangling-cname',
    truth: /^the CNAME record/,
    begin: (stage) => stage.publish('www CNAME lb.cancelled.example.'),
  },
  {
    id: 'mistyped-address',
    truth: /^the new address/,
    begin: (stage) => stage.publish(`www A ${stage.site.address(9)}`),
  },
  {
    id: 'journey-record-deleted',
    truth: /^the DNS zone/,
    prepare: (stage) => stage.visit('www', 'api'),
    begin: (stage) => stage.publish(`www A ${stage.site.address()}`),
  },
];
