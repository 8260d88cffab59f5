/** nginx and Apache with the same sites, and tinyproxy and Squid, on loopback addresses. */
import { once } from 'node:events';
import { chmodSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { freePort, makeAuthority, makeCertificate } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { programOf, Servers } from './servers.ts';

export const LACKS_WEB_SERVERS = ['nginx', 'apache2', 'tinyproxy', 'squid', 'curl'].some(
  (name) => programOf(name) === null,
);

const SHOP = ['www.shop.test', 'origin.shop.test', 'node.shop.test'];

/** The status of `/end` shows which of them answered. */
export const SITES = {
  origin: { address: '127.0.1.1', status: 200, names: SHOP },
  broken: { address: '127.0.1.2', status: 500, names: SHOP },
  cdn: { address: '127.0.1.3', status: 203, names: SHOP },
  other: { address: '127.0.1.4', status: 202, names: ['127.0.1.4', 'pool.other.test'] },
  gateway: { address: '127.0.1.5', status: 502, names: ['pool.other.test'] },
} as const;

export const NAMES: Readonly<Record<string, readonly string[]>> = {
  'www.shop.test': [SITES.cdn.address],
  'origin.shop.test': [SITES.broken.address, SITES.origin.address],
  'pool.other.test': [SITES.gateway.address, SITES.other.address],
};

export const PROXY_LOGIN = { username: 'monitor', password: 'letmein' };

export type Ports = Readonly<Record<'http' | 'https', number>>;
export type WebServers = Awaited<ReturnType<typeof startWebServers>>;

export async function startWebServers() {
  const servers = new Servers();
  // Apache and Squid give up root.
  chmodSync(servers.folder, 0o755);
  const authority = makeAuthority();
  share(servers, 'ca.pem', authority.certificate);
  for (const [name, { names }] of Object.entries(SITES)) {
    const { certificate, key } = makeCertificate({ commonName: name, names, issuer: authority });
    servers.write(`${name}.pem`, certificate + key);
  }
  const client = makeCertificate({ commonName: 'monitor', issuer: authority });
  servers.write('client.pem', client.certificate + client.key);
  const nginx = { http: await freePort(), https: await freePort() };
  const apache = { http: await freePort(), https: await freePort() };
  const proxies = { tinyproxy: await freePort(), squid: await freePort() };
  const deniedPort = await freePort();
  startNginx(servers, nginx);
  startApache(servers, apache);
  startTinyproxy(servers, proxies.tinyproxy);
  startSquid(servers, proxies.squid, deniedPort);
  try {
    for (const { https } of [nginx, apache]) await listening(https, SITES.gateway.address);
    for (const port of Object.values(proxies)) await listening(port, '127.0.0.1');
  } catch (error) {
    await servers.close();
    throw error;
  }
  const { folder } = servers;
  const close = async (): Promise<void> => {
    await servers.close();
    // Squid is killed, and leaves its shared memory behind.
    for (const part of ['metadata', 'queues', 'readers']) {
      rmSync(`/dev/shm/tm${proxies.squid}-cf__${part}.shm`, { force: true });
    }
  };
  return { folder, authority, client, nginx, apache, proxies, deniedPort, close };
}

function share(servers: Servers, name: string, text: string): string {
  const path = servers.write(name, text);
  chmodSync(path, 0o644);
  return path;
}

function listening(port: number, host: string): Promise<unknown> {
  const accepts = async (): Promise<boolean> => {
    const socket = connect(port, host);
    await once(socket, 'connect').finally(() => socket.destroy());
    return true;
  };
  return until(`${host}:${port} to listen`, accepts);
}

const listRedirects = (scheme: string, port: number) =>
  Object.entries({
    '/relative': '/end',
    '/same-name': `${scheme}://www.shop.test:${port}/end`,
    '/other-host': `${scheme}://${SITES.other.address}:${port}/end`,
    '/pool': `${scheme}://pool.other.test:${port}/end`,
  });

const listHosts = (ports: Ports) =>
  Object.entries(SITES).flatMap(([name, site]) =>
    Object.entries(ports).map(([scheme, port]) => ({ name, ...site, scheme, port })),
  );

function startNginx(servers: Servers, ports: Ports): void {
  const hosts = listHosts(ports).map(
    ({ name, address, status, scheme, port }) => `server {
      listen ${address}:${port} ${scheme === 'https' ? 'ssl http2' : ''};
      ssl_certificate ${name}.pem; ssl_certificate_key ${name}.pem;
      location = /end { return ${status} end; }
      location = /private { return 401; }
      ${listRedirects(scheme, port)
        .map(([from, to]) => `location = ${from} { return 302 ${to}; }`)
        .join('\n')}
    }`,
  );
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'];
  const config = `daemon off; master_process off; pid nginx.pid; events {}
    http {
      access_log off; absolute_redirect off; ssl_protocols TLSv1.2 TLSv1.3;
      ${temporary.map((name) => `${name}_temp_path .;`).join(' ')}
      ${hosts.join('\n')}
    }`;
  const file = servers.write('nginx.conf', config);
  servers.start(['nginx', '-p', servers.folder, '-e', 'stderr', '-c', file]);
}

function startApache(servers: Servers, ports: Ports): void {
  const { folder } = servers;
  share(servers, 'secure', 'secure');
  const modules = ['mpm_event', 'authz_core', 'alias', 'ssl', 'http2'].map(
    (name) => `LoadModule ${name}_module /usr/lib/apache2/modules/mod_${name}.so`,
  );
  const hosts = listHosts(ports).flatMap(({ name, address, status, scheme, port }) => [
    `Listen ${address}:${port} ${scheme}`,
    `<VirtualHost ${address}:${port}>`,
    ...(scheme === 'https' ? ['SSLEngine on', `SSLCertificateFile ${name}.pem`] : []),
    status === 200 ? `Alias /end ${folder}/secure` : `Redirect ${status} /end`,
    'RedirectRelative On',
    ...listRedirects(scheme, port).map(([from, to]) => `Redirect 302 ${from} ${to}`),
    '</VirtualHost>',
  ]);
  const config = [
    ...[`ServerRoot ${folder}`, `DocumentRoot ${folder}`, `DefaultRuntimeDir ${folder}`],
    ...['ServerName www.shop.test', 'PidFile apache.pid', 'ErrorLog apache.log', ...modules],
    ...['User nobody', 'Group nogroup', 'StartServers 1', 'Protocols h2 http/1.1'],
    ...['SSLCACertificateFile ca.pem', '<Location /secure>', 'SSLVerifyClient require'],
    ...['</Location>', ...hosts],
  ];
  servers.start(['apache2', '-DFOREGROUND', '-f', servers.write('apache.conf', config.join('\n'))]);
}

/** It is refused all names, because it would ask the machine's name servers. */
function startTinyproxy(servers: Servers, port: number): void {
  const config = [
    ...[`Port ${port}`, 'Listen 127.0.0.1', 'Timeout 60', 'MaxClients 200', 'LogLevel Critical'],
    `BasicAuth ${PROXY_LOGIN.username} ${PROXY_LOGIN.password}`,
    `Filter "${servers.write('filter', '^127\\.0\\.[01]\\.[0-9]*$\n')}"`,
    'FilterDefaultDeny Yes\n',
  ];
  servers.start(['tinyproxy', '-d', '-c', servers.write('tinyproxy.conf', config.join('\n'))]);
}

/** It knows the names from a hosts file, and is refused all others. */
function startSquid(servers: Servers, port: number, deniedPort: number): void {
  const hosts = Object.entries(NAMES).map(([name, addresses]) => `${addresses.at(-1)} ${name}\n`);
  const known = [
    ...Object.keys(NAMES),
    '127.0.0.1',
    ...Object.values(SITES).map((one) => one.address),
  ];
  const config = [
    ...[`http_port 127.0.0.1:${port}`, 'visible_hostname proxy.test', 'pid_filename none'],
    ...[`hosts_file ${share(servers, 'hosts', hosts.join(''))}`, 'dns_nameservers 127.0.0.1'],
    ...['access_log none', 'cache_log /dev/null', 'netdb_filename none', 'pinger_enable off'],
    ...['cache deny all', 'cache_mem 0', 'max_filedescriptors 1024'],
    ...[`acl denied port ${deniedPort}`, `acl known dstdomain -n ${known.join(' ')}`],
    ...['http_access deny denied', 'http_access allow known', 'http_access deny all\n'],
  ];
  // The name keeps its shared memory apart from that of other instances.
  const file = share(servers, 'squid.conf', config.join('\n'));
  servers.start(['squid', '-N', '-n', `tm${port}`, '-f', file]);
}
