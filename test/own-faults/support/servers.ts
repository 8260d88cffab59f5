/** The sites of the small internet, and the configuration of its real servers. */

export const ROOT_SERVER = '11.0.0.53';

/** Each site of a provider has a server of its own. */
export const PROVIDER = { ipv4: '11.0.1.0/24', ipv6: '2600:1::/64' };
const SITES = 5;
export const LIMITS = [1, 2, 10] as const;
export type Limit = (typeof LIMITS)[number];

type Families = 'ipv4' | 'ipv6' | 'both';

export const hostOf = (families: Families, i: number): string => `${families}-${i}.example.com`;
/** Any number of these share a server, which takes this many requests a second from all clients together. */
export const limitedHostOf = (limit: Limit, i: number): string =>
  `site-${i}.limit-${limit}.example.com`;

export const ipv4Of = (i: number): string => `11.0.1.${i}`;
export const ipv6Of = (i: number): string => `2600:1::${i}`;

const UNBOUND = `server:
  chroot: ""
  pidfile: ""
  username: ""
  logfile: "/dev/null"
  verbosity: 0
  module-config: "iterator"
  do-ip6: no
  access-control: 10.0.0.0/8 allow`;

/** One server stands for the root and all zones. The answers last an hour, so resolvers go on giving them without a line. */
export function configureRoot(): string {
  const sites = Array.from({ length: SITES }, (_, i) => i + 1).flatMap((i) => [
    `${hostOf('ipv4', i)} A ${ipv4Of(i)}`,
    `${hostOf('ipv6', i)} AAAA ${ipv6Of(i)}`,
    `${hostOf('both', i)} A ${ipv4Of(SITES + i)}`,
    `${hostOf('both', i)} AAAA ${ipv6Of(SITES + i)}`,
  ]);
  const records = [
    '. SOA ns. admin. 1 3600 3600 3600 3600',
    '. NS ns.',
    'com. NS ns.',
    `ns. A ${ROOT_SERVER}`,
    ...sites,
    ...LIMITS.map((limit) => `limit-${limit}.example.com A 11.0.2.${limit}`),
  ];
  return `${UNBOUND}
  interface: ${ROOT_SERVER}
  local-zone: "." static
  ${LIMITS.map((limit) => `local-zone: "limit-${limit}.example.com" redirect`).join('\n')}
  ${records.map((record) => `local-data: "${record}"`).join('\n')}
`;
}

export const configureResolver = (more: string): string => `${UNBOUND}
  interface: 0.0.0.0
  infra-host-ttl: 5
  ${more}
forward-zone:
  name: "."
  forward-addr: ${ROOT_SERVER}
`;

/** For a resolver: it answers SERVFAIL for this zone, whose server it may not ask. */
export const failFor = (zone: string): string => `
forward-zone:
  name: "${zone}"
  forward-addr: 127.0.0.1`;

/** The path `/2` redirects twice. A bare `return` would run before the limit, where an application's answer comes after it. */
export function configureNginx(folder: string): string {
  const site = `
    location = /2 { try_files /none @twice; }
    location = /1 { try_files /none @once; }
    location / { try_files /none @page; }
    location @twice { return 302 /1; }
    location @once { return 302 /; }
    location @page { if (-f ${folder}/down.$host) { return 503; } return 200 ok; }`;
  const limited = LIMITS.map(
    (limit) => `
    limit_req_zone $server_addr zone=limit${limit}:1m rate=${limit}r/s;
    server { listen 11.0.2.${limit}:80; limit_req zone=limit${limit} burst=5 nodelay; ${site} }`,
  );
  return `daemon off; master_process off; pid ${folder}/nginx.pid; events {}
  http {
    access_log ${folder}/access.log; client_header_timeout 1h;
    server { listen 80; listen [::]:80; listen 443; listen [::]:443; ${site} }
    ${limited.join('')}
  }`;
}
