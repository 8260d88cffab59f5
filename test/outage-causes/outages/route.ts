import { BACKBONE } from '../support/lab.ts';
import type { Outage, Stage } from '../support/stage.ts';

const HOST = new RegExp(`^the host, or its network after ${BACKBONE}$`);
const unplug = ({ lab, site }: Stage): void => lab.filter('backbone', site.address());

export const ROUTE: readonly Outage[] = [
  { id: 'host-off', truth: HOST, begin: unplug },
  { id: 'host-off-after-deploy', truth: HOST, prepare: (stage) => stage.deploy(), begin: unplug },
  {
    id: 'port-filtered',
    truth: HOST,
    begin: ({ lab, site }) => lab.filter('backbone', site.address(), 'tcp dport 443 drop'),
  },
  {
    id: 'host-unreachable',
    truth: HOST,
    begin: ({ lab, site }) =>
      lab.filter('backbone', site.address(), 'reject with icmp type host-unreachable'),
  },
  {
    id: 'redirecting-host-off',
    truth: HOST,
    prepare: ({ site }) =>
      site.configure(`if ($host = ${site.host}) { return 301 https://blog.${site.domain.name}/; }`),
    begin: unplug,
  },
  {
    id: 'login-host-off',
    truth: HOST,
    prepare: (stage) => stage.visit('www', 'api'),
    begin: unplug,
  },
  {
    id: 'shared-server-stopped',
    truth: /^the server at/,
    prepare: (stage) => stage.watch('shared-server-cart', stage.page('www', '/cart')),
    begin: ({ site }) => site.stopNginx(),
  },
  {
    id: 'two-carriers-cut',
    truth: /^the (?:route|network between)/,
    isHidden: true,
    begin({ lab, site }) {
      lab.filter('isp-ap-south', site.address());
      lab.filter('isp-us-east', site.address());
    },
  },
  {
    id: 'mtu-black-hole',
    truth: /^the (?:route|network)/,
    isHidden: true,
    begin: ({ lab, site }) => lab.filter('backbone', site.address(), 'ip length > 200 drop'),
  },
];
