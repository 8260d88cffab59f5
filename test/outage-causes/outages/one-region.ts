import { agentOf, ispOf, type Region } from '../support/lab.ts';
import type { Outage, Stage } from '../support/stage.ts';

/** GeoDNS: the region resolves to a separate server. */
const edgeFor =
  (region: Region) =>
  ({ dns, site }: Stage) =>
    dns.control(region, `local_data ${site.host} A ${site.address(2)}`);
const EDGE = /^the server at [\d.]+\.2, one of several/;

const OUTAGES: readonly Outage[] = [
  {
    id: 'carrier-cut',
    truth: new RegExp(`^the (?:route after ${ispOf('ap-south')}|network between ap-south)`),
    begin: ({ lab, site }) => lab.filter('isp-ap-south', site.address()),
  },
  {
    id: 'carrier-resets',
    truth: /^the network between eu-west/,
    begin: ({ lab, site }) => lab.filter('isp-eu-west', site.address(), 'reject with tcp reset'),
  },
  {
    id: 'geo-blocked',
    truth: /^a rule of the target against us-east/,
    begin: ({ site }) => site.configure(`deny ${agentOf('us-east')};`),
  },
  {
    id: 'resolver-blocks',
    truth: /^the DNS resolver of ap-south/,
    begin: ({ dns, site }) => dns.control('ap-south', `local_zone ${site.host} always_nxdomain`),
  },
  {
    id: 'deleted-but-cached-elsewhere',
    truth: /^the DNS zone/,
    prepare: (stage) => stage.publish(`www 3600 A ${stage.site.address()}`),
    begin(stage) {
      stage.publish();
      stage.dns.control('eu-west', `flush ${stage.site.host}`);
    },
  },
  {
    id: 'edge-off',
    truth: EDGE,
    prepare: edgeFor('us-east'),
    begin: ({ lab, site }) => lab.filter('backbone', site.address(2)),
  },
  {
    id: 'edge-fails',
    truth: EDGE,
    prepare: edgeFor('ap-south'),
    begin: ({ site }) => site.configure(`if ($server_addr = ${site.address(2)}) { return 500; }`),
  },
  {
    id: 'name-server-cut-off',
    truth: /^the (?:route|network between)/,
    isHidden: true,
    begin: ({ lab, site }) => lab.filter('isp-eu-west', site.domain.server),
  },
];

export const ONE_REGION = OUTAGES.map((outage): Outage => ({ ...outage, isPartial: true }));
