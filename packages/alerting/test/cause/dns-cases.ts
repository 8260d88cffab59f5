/** DNS outages and their expected causes. */
import { UP, fails, moved, names, refused, response, type Case } from './staged.ts';

const nxdomain = { ...fails('dns_nxdomain', 'the name does not exist'), response: null };
const servfail = {
  ...fails('dns_failure', 'the name server answered with an error'),
  response: null,
};
const stray = { ...response(), addresses: ['198.51.100.4'] };

export const DNS: readonly Case[] = [
  [
    'record deleted',
    { all: nxdomain, found: names(['NXDOMAIN']) },
    'Likely the DNS zone example: its servers say NXDOMAIN for shop.example in all regions',
  ],
  [
    'record deleted, just after a deployment',
    { all: nxdomain, found: names(['NXDOMAIN']), deployed: 30 },
    'Likely the DNS zone example: its servers say NXDOMAIN for shop.example in all regions',
  ],
  [
    'name servers dead',
    { all: servfail, found: names(['no answer']) },
    'Likely the name servers of example: none of them answers in all regions',
  ],
  [
    'signatures of the zone expired',
    { all: servfail, found: names(['203.0.113.8'], { unchecked: ['203.0.113.8'] }) },
    'Likely DNSSEC of example: resolvers answer only without validation in all regions',
  ],
  [
    'delegated to other servers',
    {
      all: servfail,
      found: names(['203.0.113.8'], { parent_ns: ['ns1.new'], zone_ns: ['ns1.old'] }),
    },
    'Likely the delegation of example: it names ns1.new, and the zone ns1.old, in all regions',
  ],
  [
    'trap: resolvers fail, and the zone is well',
    {
      all: servfail,
      found: names(['203.0.113.8'], { parent_ns: ['ns1'], zone_ns: ['ns1', 'ns2'] }),
    },
    null,
  ],
  [
    'trap: servers of the zone disagree',
    { all: nxdomain, found: names(['203.0.113.8', 'NXDOMAIN']) },
    null,
  ],
  [
    'resolver of one region',
    { all: UP, eu: nxdomain, found: names(['203.0.113.8']) },
    'Likely the DNS resolver of eu: the name does not exist, and the other regions reach it; seen in eu',
  ],
  [
    'trap: record deleted, and still cached in two regions',
    { eu: nxdomain, found: names(['NXDOMAIN']) },
    'Likely the DNS zone example: its servers say NXDOMAIN for shop.example in eu',
  ],
  [
    'trap: name servers dead, and the name still cached',
    { eu: servfail, found: names(['no answer']) },
    null,
  ],
  ['trap: one region lacks the name, and the zone was not asked', { eu: nxdomain }, null],
  [
    'delegated to servers without the zone',
    { all: servfail, found: names(['REFUSED'], { parent_ns: ['ns1.new'] }) },
    'Likely the delegation of example: it names ns1.new, where queries for the zone are refused, in all regions',
  ],
  [
    'dangling alias',
    { all: nxdomain, found: names(['alias of lb.example']) },
    'Likely the CNAME record of shop.example: its target lb.example does not exist in all regions',
  ],
  [
    'record leads to a dead address',
    { all: fails('connect_refused', 'refused', moved) },
    'Likely the new address: the name leads to 203.0.113.99, and led to 203.0.113.8, in all regions',
  ],
  [
    'trap: an address that always changes',
    { all: fails('connect_refused', 'refused', moved), eu: { ...refused, before: stray } },
    null,
  ],
];
