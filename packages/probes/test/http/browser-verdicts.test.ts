/** Chromium is the judge: with default settings, a page of nginx, Apache or Caddy is up exactly if it shows it. */
// @module-tag scenario
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync } from 'node:fs';
import { connect } from 'node:net';
import { constants, zstdCompressSync } from 'node:zlib';
import { because } from '@trustmonitor/testkit';
import { freePort, startHelloFilter, startRawTarget } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { expect, test } from 'vitest';
import { findChromium, startChromium } from '../../../../test/support/chromium.ts';
import { currentProgram } from '../../../../test/support/current-programs.ts';
import { probeAt, using } from '../support/probing.ts';
import { programOf, Servers } from '../support/servers.ts';

const PAGE = '<!doctype html><p>Welcome';
const CHROMIUM = findChromium();
const CADDY = currentProgram('caddy');
const IS_LACKING =
  CHROMIUM === null ||
  ['nginx', 'apache2', 'openssl', CADDY].some((one) => programOf(one) === null);

type Server = 'nginx' | 'apache' | 'caddy';

interface Setup extends Partial<Record<Server, string>> {
  /** Chromium's error and a part of the check's reason. Without them, both open the page. */
  readonly fails?: readonly [error: string, reason: string];
  /** The path at the origin, for which the server is a proxy. */
  readonly path?: string;
  readonly isFiltered?: true;
}

const ALL = { nginx: '', apache: '', caddy: '' };
const overTls12 = (ciphers: string) => ({
  nginx: `ssl_protocols TLSv1.2; ssl_prefer_server_ciphers on; ssl_ciphers ${ciphers};`,
  apache: `SSLProtocol TLSv1.2\nSSLHonorCipherOrder on\nSSLCipherSuite ${ciphers}`,
});
const withGroup = (name: string) => ({
  nginx: `ssl_ecdh_curve ${name};`,
  apache: `SSLOpenSSLConfCmd Groups ${name}`,
  caddy: `curves ${name}`,
});
const MISMATCH = 'ERR_SSL_VERSION_OR_CIPHER_MISMATCH';
const GCM = 'ECDHE-RSA-AES128-GCM-SHA256';

/** Caddy's lines go into its `tls` block. */
const SETUPS: Readonly<Record<string, Setup>> = {
  defaults: ALL,
  'only TLS 1.2': { ...overTls12(GCM), caddy: 'protocols tls1.2 tls1.2' },
  'only HTTP/1.1': { apache: 'Protocols http/1.1', caddy: 'alpn http/1.1' },
  'only P-384': withGroup('secp384r1'),
  'only P-521': {
    ...withGroup('secp521r1'),
    fails: [MISMATCH, 'needs the key exchange secp521r1'],
  },
  'only a post-quantum key exchange': { caddy: 'curves x25519mlkem768' },
  'prefers a cipher that browsers lack': overTls12(`ECDHE-RSA-AES256-SHA384:${GCM}`),
  'only a cipher that browsers lack': {
    ...overTls12('ECDHE-RSA-AES256-SHA384'),
    fails: [MISMATCH, 'needs the cipher ECDHE-RSA-AES256-SHA384'],
  },
  'prefers a cipher that HTTP/2 forbids': {
    ...overTls12(`ECDHE-RSA-AES256-SHA:${GCM}`),
    fails: [
      'ERR_HTTP2_INADEQUATE_TRANSPORT_SECURITY',
      'ECDHE-RSA-AES256-SHA, which HTTP/2 forbids',
    ],
  },
  'a header of two lines': {
    nginx: 'add_header Content-Security-Policy "default-src *;\n img-src *";',
    fails: ['ERR_HTTP2_PROTOCOL_ERROR', '"content-security-policy" has a line break'],
  },
  'a space in the name of a header': {
    nginx: 'add_header "X Frame" deny;',
    fails: ['ERR_HTTP2_PROTOCOL_ERROR', '"x frame" is not a valid header name'],
  },
  "the origin's Upgrade header": { ...ALL, path: '/upgrade' },
  'a header of 3 kB': { ...ALL, path: '/large' },
  'a redirect': { ...ALL, path: '/moved' },
  'a body that is cut off': { ...ALL, path: '/cut', fails: ['ERR_', 'HTTP/2'] },
  'zstd with a window of 8 MB': { ...ALL, path: '/zstd-23' },
  'zstd with a window of 128 MB': {
    ...ALL,
    path: '/zstd-27',
    fails: ['ERR_ZSTD_WINDOW_SIZE_TOO_BIG', 'a window of more than 8 MB'],
  },
  'a firewall that resets a hello of two packets': {
    ...ALL,
    isFiltered: true,
    fails: ['ERR_CONNECTION_RESET', 'a small TLS hello works'],
  },
};

function answerAt(path: string): Buffer {
  const respond = (lines: string, body: Buffer = Buffer.from(PAGE), status = '200 OK'): Buffer =>
    Buffer.concat([
      Buffer.from(
        `HTTP/1.1 ${status}\r\nContent-Type: text/html\r\nConnection: close\r\n${lines}\r\n`,
      ),
      body,
    ]);
  if (path === '/upgrade') return respond('Upgrade: h2,h2c\r\n');
  if (path === '/large') return respond(`X-Large: ${'y'.repeat(3_000)}\r\n`);
  if (path === '/moved') return respond('Location: /\r\n', Buffer.from('Moved'), '302 Found');
  if (path === '/cut') return respond('Content-Length: 5000\r\n');
  if (!path.startsWith('/zstd-')) return respond('');
  const packed = zstdCompressSync(PAGE.padEnd(5_000), {
    params: { [constants.ZSTD_c_contentSizeFlag]: 0 },
  });
  packed[5] = (Number(path.slice(-2)) - 10) << 3;
  return respond('Content-Encoding: zstd\r\n', packed);
}

interface Site {
  readonly name: string;
  readonly server: Server;
  readonly setup: Setup;
  readonly port: number;
}

function startServers(servers: Servers, sites: readonly Site[], origin: string): void {
  const { folder } = servers;
  const write = (server: Server, format: (port: number, lines: string) => string): string =>
    sites
      .flatMap((one) => (one.server === server ? format(one.port, one.setup[server]!) : []))
      .join('\n');
  const nginx = `daemon off; master_process off; pid nginx.pid; events {} http {
    access_log off; ssl_certificate site.pem; ssl_certificate_key site.key; ssl_protocols TLSv1.2 TLSv1.3;
    ${['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path .;`).join(' ')}
    ${write('nginx', (port, lines) => `server { listen 127.0.0.1:${port} ssl http2; ${lines} location / { proxy_pass ${origin}; } }`)} }`;
  servers.start(['nginx', '-p', folder, '-e', 'stderr', '-c', servers.write('nginx.conf', nginx)]);
  const apache = [
    ...['mpm_event', 'authz_core', 'ssl', 'http2', 'proxy', 'proxy_http'].map(
      (name) => `LoadModule ${name}_module /usr/lib/apache2/modules/mod_${name}.so`,
    ),
    ...[
      `ServerRoot ${folder}`,
      `DefaultRuntimeDir ${folder}`,
      'ServerName 127.0.0.1',
      'PidFile apache.pid',
    ],
    ...[
      'ErrorLog apache.log',
      'User nobody',
      'Group nogroup',
      'StartServers 1',
      'Protocols h2 http/1.1',
    ],
    ...['SSLCertificateFile site.pem', 'SSLCertificateKeyFile site.key', `ProxyPass / ${origin}/`],
    write(
      'apache',
      (port, lines) =>
        `Listen 127.0.0.1:${port} https\n<VirtualHost 127.0.0.1:${port}>\nSSLEngine on\n${lines}\n</VirtualHost>`,
    ),
  ];
  servers.start(['apache2', '-DFOREGROUND', '-f', servers.write('apache.conf', apache.join('\n'))]);
  const caddy = `{\nadmin off\nauto_https off\nservers {\nprotocols h1 h2\n}\n}
    ${write('caddy', (port, lines) => `https://:${port} {\nbind 127.0.0.1\ntls site.pem site.key {\n${lines}\n}\nreverse_proxy ${origin}\n}`)}\n`;
  servers.start([
    CADDY,
    'run',
    '--adapter',
    'caddyfile',
    '--config',
    servers.write('Caddyfile', caddy),
  ]);
}

async function accepts(port: number): Promise<boolean> {
  const socket = connect(port, '127.0.0.1');
  await once(socket, 'connect').finally(() => socket.destroy());
  return true;
}

test.skipIf(because('Chromium or a web server is missing', IS_LACKING))(
  'a check agrees with Chromium',
  async () => {
    const servers = await using(Promise.resolve(new Servers()));
    // Apache gives up root.
    chmodSync(servers.folder, 0o755);
    // Browsers offer ciphers that HTTP/2 forbids only for RSA keys.
    const request =
      'req -x509 -newkey rsa:2048 -nodes -days 90 -subj /CN=shop -addext subjectAltName=IP:127.0.0.1';
    execFileSync('openssl', `${request} -keyout site.key -out site.pem`.split(' '), {
      cwd: servers.folder,
      stdio: 'ignore',
    });
    const origin = await using(
      startRawTarget((socket) =>
        socket.once('data', (data) => socket.end(answerAt(String(data).split(' ')[1]!))),
      ),
    );
    const sites: Site[] = [];
    for (const [name, setup] of Object.entries(SETUPS))
      for (const server of ['nginx', 'apache', 'caddy'] as const)
        if (server in setup) sites.push({ name, server, setup, port: await freePort() });
    startServers(servers, sites, `http://127.0.0.1:${origin.port}`);
    const browser = await using(startChromium(CHROMIUM!));
    const context = await browser.newContext({ ignoreHTTPSErrors: true });

    for (const { name, server, setup, port } of sites) {
      await until(`${server} to listen`, () => accepts(port));
      const front = setup.isFiltered ? (await using(startHelloFilter(port, 'reset'))).port : port;
      const url = `https://127.0.0.1:${front}${setup.path ?? '/'}`;
      const tab = await context.newPage();
      const ended = new Promise<string>((resolve) => {
        tab.on('requestfailed', (failed) => resolve(failed.failure()?.errorText ?? ''));
        tab.on('requestfinished', (done) => !done.url().endsWith('/moved') && resolve('up'));
      });
      await tab.goto(url, { waitUntil: 'commit' }).catch(() => undefined);
      const shown = await ended;
      await tab.close();
      const { failure } = await probeAt(
        { url, http: { tls: { ca: servers.read('site.pem') } } },
        { withinMs: 30_000 },
      );
      const [error, reason] = setup.fails ?? ['up', 'up'];
      expect.soft(shown, `Chromium at ${server}: ${name}`).toContain(error);
      expect.soft(failure === null, `the verdict at ${server}: ${name}`).toBe(shown === 'up');
      expect.soft(failure?.detail ?? 'up', `the reason at ${server}: ${name}`).toContain(reason);
    }
  },
);
