/** Validates the options of `server install` before anything is written. */
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { networkInterfaces } from 'node:os';
import { parserOf, Slug, TrustMonitorError, OWN_TARGETS } from '@trustmonitor/protocol';
import { parse } from 'tldts';
import type { Delegation } from '@trustmonitor/protocol';
import type { Settings } from '@trustmonitor/cli-base/settings';
import { DEFAULT_HTTP_ADDRESS, parseHttpAddress } from '../stack/http-address.ts';

const LETS_ENCRYPT = 'https://acme-v02.api.letsencrypt.org/directory';

/** Settings that select the operator's own binaries. */
export const PROGRAM_SETTINGS = ['TM_NATS_SERVER', 'TM_POSTGRES_SERVER'];

export function hasIpv6(): boolean {
  return Object.values(networkInterfaces()).some((addresses = []) =>
    addresses.some(({ family }) => family === 'IPv6'),
  );
}

export interface PlanOptions {
  readonly url: string;
  readonly region?: Readonly<Delegation['regions']>;
  readonly network?: string;
  readonly behindProxy?: boolean;
  /** Without it, agents reach the broker on the API's port. */
  readonly natsPort?: number;
  readonly postgresPort: number;
  /** An ACME directory; false for none; undefined to decide by the name. */
  readonly acme?: string | false;
  readonly acmePort: number;
  readonly ca?: string;
}

export type Plan = Readonly<Awaited<ReturnType<typeof planOf>>>;

/** Throws `config.invalid`. */
export async function planOf(options: PlanOptions, settings: Settings) {
  const { behindProxy = false, natsPort: nats, postgresPort: postgres, acmePort: acme } = options;
  const url = publicAddress(options.url, '--url', behindProxy);
  if (behindProxy && typeof options.acme === 'string') {
    throw invalid('--acme', 'the proxy has the certificate', 'leave out --acme or --behind-proxy');
  }
  return {
    url,
    behindProxy,
    network: slug(options.network ?? networkOf(url), '--network'),
    regions: distinct(options.region ?? []),
    databaseUrl: settings.databaseUrl,
    httpAddress: settings.httpAddress ?? DEFAULT_HTTP_ADDRESS,
    hasIpv6: hasIpv6(),
    ports: { https: Number(url.port || 443), nats, postgres, acme },
    acme: behindProxy ? null : acmeOf(options, url),
    allowTargets: settings.environment['TM_ALLOW_TARGETS'] ?? OWN_TARGETS,
    /** Additional CAs to trust, as PEM. */
    authorities: options.ca === undefined ? '' : await readAuthorities(options.ca),
    programs: PROGRAM_SETTINGS.flatMap((name) => {
      const value = settings.environment[name];
      return value ? [[name, value] as const] : [];
    }),
  };
}

/** As `TM_PUBLIC_URL` has it: without a slash at the end. */
export const addressOf = ({ origin, pathname }: URL): string =>
  origin + pathname.replace(/\/$/, '');

/** Only a proxy can serve a path. Throws `config.invalid`. */
export function publicAddress(text: string, where: string, isBehindProxy: boolean): URL {
  const url = httpsUrl(text, where, 'https://monitor.example');
  if (url.href === `${url.origin}/`) return url;
  const hasPlainPath = url.href === url.origin + url.pathname && isSubPath(url.pathname);
  if (hasPlainPath && isBehindProxy) return url;
  const otherwise = hasPlainPath ? ', or install with --behind-proxy' : '';
  throw invalid(
    where,
    `"${text}" has more than a host${isBehindProxy ? ', a port and a plain path' : ' and a port'}`,
    `write ${url.origin}${isBehindProxy ? '/uptime' : otherwise}`,
  );
}

const isSubPath = (path: string): boolean => /^(?:\/[\w~-][\w.~-]*)+\/?$/.test(path);

/** Throws `port.taken` or `config.invalid`. */
export async function requireFreePorts(plan: Plan): Promise<void> {
  const { ports, databaseUrl, url, behindProxy, httpAddress } = plan;
  await (behindProxy
    ? requireFree(parseHttpAddress(httpAddress).port, 'TM_HTTP_ADDR=127.0.0.1:7071')
    : requireFree(ports.https, `--url https://${url.hostname}:8443, or --behind-proxy`));
  if (ports.nats !== undefined) await requireFree(ports.nats, '--nats-port 4223');
  if (databaseUrl === null) await requireFree(ports.postgres, '--postgres-port 7433');
}

async function requireFree(port: number, example: string): Promise<void> {
  const server = createServer().listen(port);
  const [where = ''] = example.split(/[ =]/);
  try {
    await once(server, 'listening');
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === 'EACCES') {
      throw invalid(where, `only root may listen on port ${port}`, `use sudo, or ${example}`);
    }
    const hint = `stop what listens there, or choose another port: ${example}`;
    throw new TrustMonitorError('port.taken', `port ${port} is in use`, { where, hint, cause });
  }
  await once(server.close(), 'close');
}

function acmeOf({ acme }: PlanOptions, { hostname }: URL): string | null {
  if (acme === false) return null;
  if (acme !== undefined) return httpsUrl(acme, '--acme', LETS_ENCRYPT).href;
  const { isIcann, domain } = parse(hostname);
  return isIcann === true && domain !== null && !hostname.endsWith('.arpa') ? LETS_ENCRYPT : null;
}

function networkOf({ hostname }: URL): string {
  const [first = ''] = hostname.split('.');
  return /^[a-z][a-z0-9-]*$/.test(first) ? first : 'trustmonitor';
}

function distinct(regions: Readonly<Delegation['regions']>): Readonly<Delegation['regions']> {
  const names = regions.map(({ region }) => slug(region, '--region'));
  for (const { group } of regions) slug(group, '--region');
  const twice = names.find((name, index) => names.indexOf(name) !== index);
  if (twice === undefined) return regions;
  throw invalid('--region', `${twice} is named twice`, 'name each region once');
}

function slug(name: string, where: string): string {
  const message = `"${name}" is not a valid name`;
  if (parserOf(Slug).check(name)) return name;
  throw invalid(where, message, 'use lower-case letters, digits and dashes, such as eu-west');
}

async function readAuthorities(file: string): Promise<string> {
  const text = await readFile(file, 'utf8').catch(() => '');
  // Keep only certificates: agents download this text, and the file may also contain a key.
  const blocks = text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [''];
  try {
    return blocks.map((block) => new X509Certificate(block).toString()).join('');
  } catch {
    throw invalid('--ca', `no certificate can be read from ${file}`, 'name a PEM file');
  }
}

function httpsUrl(text: string, where: string, example: string): URL {
  if (URL.canParse(text) && new URL(text).protocol === 'https:') return new URL(text);
  throw invalid(where, `"${text}" is not an https address`, `write it as in ${example}`);
}

function invalid(where: string, message: string, hint: string): TrustMonitorError {
  return new TrustMonitorError('config.invalid', message, { where, hint });
}
