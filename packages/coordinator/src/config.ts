/** The coordinator's settings, with their variables and defaults. */
import { readBorrowedSettings, type BorrowedSettings } from './fleet/second-opinions/settings.ts';
import { readBootstrapUrl } from './alerting/domain-expiry/settings.ts';
import type { TrustSettings } from './api/http/tls-settings.ts';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import {
  SHARD_CHOICES,
  decodeText,
  gatewayUrlOf,
  readAll,
  MAX_AUTHORITIES,
} from '@trustmonitor/protocol';
import { EndpointError, tracesUrlIn } from '@trustmonitor/tracing';
import type { GateSettings } from './publishing/deploy-gate/gate.ts';
import { readStages } from './publishing/deploy-gate/stages-file.ts';
import { readLimits } from './api/http/rate-and-size-limits.ts';
import { readOidcSettings } from './manage/sign-in/oidc/settings.ts';
import { readConfirmedDate } from './fleet/clocks/index.ts';
import type { RemoteWriteSettings } from './publishing/metrics/remote-write/receiver.ts';
import {
  address,
  addressBlocks,
  endpoint,
  given,
  httpUrl,
  intervalMsOf,
  namedUrls,
  oneOf,
  optionalFile,
  origins,
  required,
  urlTemplate,
  urlTemplateAmong,
  valueOf,
  wholeNumber,
  type Endpoint,
  type Environment,
} from './platform/runtime/environment.ts';
import type { Retention } from './platform/retention-periods.ts';
import { SETTINGS, type DefaultedName } from './platform/settings-and-defaults.ts';
import { invalid } from './platform/runtime/setting-problem.ts';
import { listHosts } from './platform/store/database-url.ts';
import { PLACEHOLDERS } from './messages/links.ts';
import type { ApiSettings, DemoSettings } from './api/http/settings.ts';

export interface CoordinatorConfig extends ApiSettings, TrustSettings {
  readonly databaseUrl: string;
  /** Where that came from, to be read again when a login fails. */
  readonly databaseUrlFile?: string | null;
  /** A standby for the API's reads of history; null: none. */
  readonly replicaUrl: string | null;
  /** NKey seed for the broker; null for one without authentication. */
  readonly natsSeed: string | null;
  /** NKey seed of the network's account at the broker; null where the broker has a list of users. */
  readonly natsAccountSeed: string | null;
  /** Seeds of the broker's operator and system account; without them revoked agents are not disconnected. */
  readonly natsRevocationSeeds?: { readonly operator: string; readonly system: string } | null;
  /** The broker address given to joining agents. */
  readonly natsAdvertise: string;
  /** Private key of role `coordinator-report` (PKCS#8 PEM). */
  readonly reportKeyFile: string;
  /** The pinned root, and the key rings that it vouches for. */
  readonly rootFile: string;
  readonly keyringFile: string;
  /** Private key of role `log`; null for a network whose key ring names no log. */
  readonly logKeyFile: string | null;
  /** URLs of public witnesses, by their names in the key ring's policy. */
  readonly witnessUrls: ReadonlyMap<string, string>;
  /** The list of RDAP registries (RFC 9224); null: domains are not looked up. */
  readonly rdapBootstrapUrl: string | null;
  readonly borrowed: BorrowedSettings;
  /** Private key of role `agent-vote` for heartbeat monitors; null: there are none. */
  readonly pushKeyFile: string | null;
  /** Private key that the key ring delegates enrolment to; null: agents cannot join here. */
  readonly enrolmentKeyFile: string | null;
  readonly httpHost: string;
  readonly httpPort: number;
  /** The base URL of links in notifications. */
  readonly publicUrl: string;
  /** Created at the first start. */
  readonly adminTokenFile: string;
  /** The key that encrypts secrets at rest; created at the first start. */
  readonly secretKeyFile: string;
  /** The target number of shards. It never decreases. */
  readonly shards: number;
  /** The requests a second that checks may send to one server, unless their schedule needs more. */
  /** The ceiling for any one server; Infinity if there is none. */
  readonly serverRequestsPerSecond: number;
  readonly retention: Retention;
  /** The operator's word that today is this day, in UTC. */
  readonly confirmedDate: string | null;
  readonly remoteWrite: RemoteWriteSettings | null;
  /** The OTLP/HTTP endpoint; null disables tracing. */
  readonly tracesUrl: string | null;
  /** A folder on the disk whose free space is watched; null for none. */
  readonly watchedDisk?: string | null;
  /** Keeps what was notified without the database across a restart. */
  readonly stateFile?: string | null;
  /** Where a copy of the channels is kept for the supervisor. */
  readonly channelsFile?: string | null;
  /** The dead man's switch; null if it is off. */
  readonly deadMan: Endpoint | null;
  readonly deadManIntervalMs: number;
  readonly logLevel: string;
}

const MAX_SERVER_RATE = 100_000;
const LOG_LEVELS = ['fatal', 'error', 'warn', 'info', 'debug', 'trace', 'silent'];

const serverRate = (env: Environment): number =>
  valueOf(env, 'TM_SERVER_RATE') === 'auto'
    ? Infinity
    : wholeNumber(env, 'TM_SERVER_RATE', MAX_SERVER_RATE, 1);

/** Reads and checks all settings; throws one `config.invalid` that names every bad variable. */
export function readConfig(env: Environment): CoordinatorConfig {
  const http = (): [string, number] =>
    address('TM_HTTP_ADDR', valueOf(env, 'TM_HTTP_ADDR'), SETTINGS.TM_HTTP_ADDR.fallback);
  const adminTokenFile = (): string => required(env, 'TM_ADMIN_TOKEN_FILE');
  const ownUrl = (): string =>
    publicUrl(given(env, 'TM_PUBLIC_URL') ?? `http://${inUrl(http()[0])}:${http()[1]}`);
  return readAll({
    ...databaseReaders(env),
    natsUrl: () => required(env, 'TM_NATS_URL'),
    natsSeed: () => optionalFile(env, 'TM_NATS_SEED_FILE'),
    natsAccountSeed: () => optionalFile(env, 'TM_NATS_ACCOUNT_SEED_FILE'),
    natsRevocationSeeds: () => revocationSeeds(env),
    ownAgents: () => ownAgents(env),
    natsAdvertise: () => natsAdvertise(env, ownUrl),
    network: () => required(env, 'TM_NETWORK'),
    reportKeyFile: () => required(env, 'TM_REPORT_KEY_FILE'),
    rootFile: () => required(env, 'TM_ROOT_FILE'),
    keyringFile: () => required(env, 'TM_KEYRING_FILE'),
    logKeyFile: () => env['TM_LOG_KEY_FILE'] ?? null,
    witnessUrls: () => namedUrls(env, 'TM_WITNESS_URLS'),
    timestampUrls: () => authorityUrls(env),
    rdapBootstrapUrl: () => readBootstrapUrl(env),
    borrowed: () => readBorrowedSettings(env),
    pushKeyFile: () => given(env, 'TM_PUSH_KEY_FILE') ?? null,
    enrolmentKeyFile: () => given(env, 'TM_ENROLMENT_KEY_FILE') ?? null,
    rootKeyFile: () => given(env, 'TM_ROOT_KEY_FILE') ?? null,
    httpHost: () => http()[0],
    httpPort: () => http()[1],
    trustedProxies: () => addressBlocks(env, 'TM_TRUSTED_PROXIES'),
    subscriberNetworks: () => addressBlocks(env, 'TM_SUBSCRIBER_NETWORKS'),
    corsOrigins: () => origins(env, 'TM_CORS_ORIGINS'),
    apiLimits: () => readLimits(given(env, 'TM_API_LIMITS') ?? ''),
    publicUrl: ownUrl,
    ...installerReaders(env, adminTokenFile),
    adminTokenFile,
    secretKeyFile: () =>
      given(env, 'TM_SECRET_KEY_FILE') ?? join(dirname(adminTokenFile()), 'secret.key'),
    shards: () => Number(oneOf(env, 'TM_SHARDS', SHARD_CHOICES)),
    serverRequestsPerSecond: () => serverRate(env),
    confirmedDate: () => readConfirmedDate(env),
    retention: () =>
      readAll({
        rawDays: () => days(env, 'TM_RETENTION_RAW_DAYS'),
        minuteDays: () => days(env, 'TM_RETENTION_MINUTE_DAYS'),
        hourDays: () => days(env, 'TM_RETENTION_HOUR_DAYS'),
        deliveryDays: () => days(env, 'TM_RETENTION_DELIVERY_DAYS'),
      }),
    traceUrlTemplate: () => urlTemplate(env, 'TM_TRACE_URL_TEMPLATE', '{traceId}'),
    dashboardUrlTemplate: () => urlTemplate(env, 'TM_DASHBOARD_URL_TEMPLATE', '{monitor}'),
    logsUrlTemplate: () => urlTemplateAmong(env, 'TM_LOGS_URL_TEMPLATE', PLACEHOLDERS),
    tracesUrl: () => tracesUrl(env),
    metrics: () => metrics(env),
    remoteWrite: () => remoteWrite(env),
    watchedDisk: () => given(env, 'TM_WATCH_DISK') ?? null,
    stateFile: () => given(env, 'TM_STATE_FILE') ?? null,
    backupKeyFile: () => given(env, 'TM_BACKUP_KEY_FILE') ?? null,
    channelsFile: () => given(env, 'TM_CHANNELS_FILE') ?? null,
    deadMan: () => endpoint(env, 'TM_DEADMAN_URL'),
    deadManIntervalMs: () => intervalMsOf(env, 'TM_DEADMAN_INTERVAL', LONGEST_BEAT_S),
    demo: () => demo(env),
    demoEndFile: () => given(env, 'TM_DEMO_END_FILE') ?? null,
    gate: () =>
      readAll({ stages: () => readStages(given(env, 'TM_GATE_FILE')), opa: () => opa(env) }),
    oidc: () => readOidcSettings(env),
    logLevel: () => oneOf(env, 'TM_LOG_LEVEL', LOG_LEVELS),
  });
}

/** Its path goes into links, cookies and shell commands as it is. */
function publicUrl(text: string): string {
  const url = httpUrl('TM_PUBLIC_URL', text);
  if (/^https?:\/\/[^/?#]+(?:\/[\w~-][\w.~-]*)*$/.test(url)) return url;
  throw invalid(
    'TM_PUBLIC_URL',
    `is "${text}": after the host, write only a path of letters, digits and dashes, such as https://example.com/uptime`,
  );
}

const installerReaders = (env: Environment, adminTokenFile: () => string) => ({
  containerImage: () => given(env, 'TM_CONTAINER_IMAGE'),
  cacheFolder: () => given(env, 'TM_CACHE_DIR') ?? join(dirname(adminTokenFile()), 'cache'),
  nodeMirror() {
    const url = given(env, 'TM_NODE_MIRROR');
    return url === undefined ? null : httpUrl('TM_NODE_MIRROR', url);
  },
});

const databaseReaders = (env: Environment) => ({
  databaseUrl: () => databaseUrl(env),
  databaseUrlFile: () =>
    given(env, 'DATABASE_URL') === undefined ? (given(env, 'DATABASE_URL_FILE') ?? null) : null,
  replicaUrl: () => replicaUrl(env),
});

/** It contains a password, so it may also come from a file. */
function databaseUrl(env: Environment): string {
  const file = optionalFile(env, 'DATABASE_URL_FILE');
  const url = given(env, 'DATABASE_URL') ?? file ?? required(env, 'DATABASE_URL');
  listHosts(url, url === file ? 'DATABASE_URL_FILE' : 'DATABASE_URL');
  return url;
}

/** The key ceremony writes them next to the account's seed. */
function revocationSeeds(env: Environment): { operator: string; system: string } | null {
  const account = given(env, 'TM_NATS_ACCOUNT_SEED_FILE');
  if (account === undefined) return null;
  const [operator, system] = ['nats-operator.nk', 'nats-system.nk'].map((file) => {
    try {
      return decodeText(readFileSync(join(dirname(account), file))).trim();
    } catch {
      // Kept offline or unreadable. This is logged when an agent is revoked.
      return '';
    }
  });
  return operator && system ? { operator, system } : null;
}

function ownAgents(env: Environment): Map<string, string> {
  const parts = (given(env, 'TM_OWN_AGENTS') ?? '').split(',').map((part) => part.trim());
  return new Map(
    parts.filter(Boolean).map((part, i) => {
      const [, agent, nkey] = /^([a-z0-9-]+)=(U[A-Z2-7]{55})$/.exec(part) ?? [];
      if (agent !== undefined && nkey !== undefined) return [agent, nkey];
      // Report the position only: the entry may be a seed.
      throw invalid(
        'TM_OWN_AGENTS',
        `has an invalid entry ${i + 1}: write an agent's name and public NKey, such as eu-1=UABC...`,
      );
    }),
  );
}

/** Rollups need a few days of raw data to catch up after a pause. */
const MIN_DAYS = 3;
const MAX_DAYS = 36_500;

function days(env: Environment, name: DefaultedName): number {
  const value = valueOf(env, name);
  const count = /^\d{1,5}$/.test(value) ? Number(value) : Number.NaN;
  if (count >= MIN_DAYS && count <= MAX_DAYS) return count;
  throw invalid(name, `is "${value}", not a number of days from ${MIN_DAYS} to ${MAX_DAYS}`);
}

/** Each monitor has about twelve series per region; more would overload Prometheus. */
const MAX_METRICS_MONITORS = 100_000;

function inUrl(host: string): string {
  return host.includes(':') ? `[${host}]` : host;
}

const LONGEST_BEAT_S = 86_400;
/** Prometheus marks a series stale after five minutes. */
const LONGEST_WRITE_S = 240;

const metrics = (env: Environment): CoordinatorConfig['metrics'] =>
  readAll({
    isPublic: () => oneOf(env, 'TM_METRICS_PUBLIC', ['0', '1']) === '1',
    monitors: () => wholeNumber(env, 'TM_METRICS_MONITORS', MAX_METRICS_MONITORS),
  });

function natsAdvertise(env: Environment, ownUrl: () => string): string {
  const named = given(env, 'TM_NATS_ADVERTISE') ?? required(env, 'TM_NATS_URL');
  return named === 'websocket' ? gatewayUrlOf(ownUrl()) : named;
}

function demo(env: Environment): DemoSettings | null {
  const url = given(env, 'TM_DEMO_URL');
  if (url === undefined) return null;
  const secret = optionalFile(env, 'TM_DEMO_SECRET_FILE') ?? required(env, 'TM_DEMO_SECRET_FILE');
  return { url: httpUrl('TM_DEMO_URL', url), secret };
}

function remoteWrite(env: Environment): RemoteWriteSettings | null {
  const intervalMs = intervalMsOf(env, 'TM_REMOTE_WRITE_INTERVAL', LONGEST_WRITE_S);
  const tenant = given(env, 'TM_REMOTE_WRITE_TENANT') ?? null;
  if (tenant !== null && !/^[\x21-\x7e]+$/.test(tenant)) {
    throw invalid('TM_REMOTE_WRITE_TENANT', 'must be ASCII without spaces, such as team-a');
  }
  const target = endpoint(env, 'TM_REMOTE_WRITE_URL');
  return target && { ...target, tenant, intervalMs };
}

function replicaUrl(env: Environment): string | null {
  const url = given(env, 'TM_DATABASE_REPLICA_URL') ?? null;
  if (url !== null) listHosts(url, 'TM_DATABASE_REPLICA_URL');
  if (url === null || /^postgres(?:ql)?:\/\//.test(url)) return url;
  throw invalid('TM_DATABASE_REPLICA_URL', 'is not a URL such as postgres://user@host/database');
}

/** The URL names an OPA document, and is used unchanged. */
function opa(env: Environment): GateSettings['opa'] {
  const name = 'TM_OPA_URL';
  const url = given(env, name);
  if (url === undefined) return null;
  if (!/^https?:\/\//.test(url) || !URL.canParse(url)) {
    throw invalid(name, 'is not an http or https URL');
  }
  const { username, password, pathname } = new URL(url);
  // fetch rejects such URLs, which would keep the gate closed.
  if (username !== '' || password !== '') {
    throw invalid(name, 'has a user in it: give a token as TM_OPA_TOKEN or TM_OPA_TOKEN_FILE');
  }
  if (!/^\/v1\/data\/./.test(pathname)) {
    throw invalid(
      name,
      'must name an OPA document, such as http://host:8181/v1/data/trustmonitor/gate',
    );
  }
  return { url, token: opaToken(env) };
}

/** Validated here because `fetch` would repeat an invalid header value in its error. */
function opaToken(env: Environment): string | null {
  const text = given(env, 'TM_OPA_TOKEN');
  const token = text ?? optionalFile(env, 'TM_OPA_TOKEN_FILE');
  if (token === null || /^[\x21-\x7e]+$/.test(token)) return token;
  const name = text === undefined ? 'TM_OPA_TOKEN_FILE' : 'TM_OPA_TOKEN';
  throw invalid(name, 'is not a valid bearer token: use ASCII without spaces or line breaks');
}

function authorityUrls(env: Environment): string[] {
  const name = 'TM_TIMESTAMP_URLS';
  const text = given(env, name) ?? '';
  const urls = [...new Set(text.split(',').map((part) => part.trim()))].filter(Boolean);
  for (const [i, url] of urls.entries()) {
    if (/^https?:\/\/[^/@\s]+(?:\/\S*)?$/.test(url) && URL.canParse(url)) continue;
    // Report the position only: the URL may contain a password.
    throw invalid(
      name,
      `has an invalid entry ${i + 1}: write URLs without a user, such as https://tsa.example/tsr`,
    );
  }
  if (urls.length <= MAX_AUTHORITIES) return urls;
  throw invalid(name, `names ${urls.length} authorities; the limit is ${MAX_AUTHORITIES}`);
}

function tracesUrl(env: Environment): string | null {
  try {
    return tracesUrlIn(env);
  } catch (cause) {
    if (cause instanceof EndpointError) throw invalid(cause.variable, cause.message, cause);
    throw cause;
  }
}
