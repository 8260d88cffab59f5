/** Every setting of the coordinator. Its readers take their defaults from here, and docs/configuration.md is generated from it. */
import { SHARD_COUNT } from '@trustmonitor/protocol';
import { RETENTION_SETTINGS } from './retention-periods.ts';

export interface SettingDescription {
  /** Whole sentences, in Markdown. */
  readonly what: string;
  /** The value that applies if it is not set. */
  readonly fallback?: string;
  /** What applies if it is not set, where that is no fixed value. */
  readonly unset?: string;
}

const NETWORK = {
  TM_NETWORK: { unset: 'required', what: 'The name of the installation in the key ring.' },
  TM_NATS_URL: {
    unset: 'required',
    what: 'The brokers, as `nats://host:port` or `tls://host:port`.',
  },
  TM_NATS_ADVERTISE: {
    unset: '`TM_NATS_URL`',
    what: 'The broker address that joining agents get, or `websocket` for [the API’s own port](proxies.md#one-port).',
  },
  TM_HTTP_ADDR: { fallback: '127.0.0.1:7070', what: 'The address of the API.' },
  TM_PUBLIC_URL: {
    unset: 'that address',
    what: 'The base URL of links. It may have a [sub-path](proxies.md#under-a-sub-path).',
  },
  TM_CONTAINER_IMAGE: {
    fallback: 'trustmonitor:standalone',
    what: 'The image in the line that starts an agent’s container. Each image sets its own name.',
  },
  TM_CACHE_DIR: {
    unset: '`cache` beside the admin token',
    what: 'The folder in which the [downloads](downloads.md) are kept once they are packed.',
  },
  TM_NODE_MIRROR: {
    unset: 'nodejs.org, then npm',
    what: 'A mirror of `https://nodejs.org/dist`, from which [Node.js for other platforms](downloads.md#nodejs) comes.',
  },
  TM_TLS_ADDR: { what: 'A further address for HTTPS, such as `0.0.0.0:443`.' },
  TM_TLS_CERT_FILE: { what: 'Its certificate chain (PEM), reloaded when it changes.' },
  TM_TLS_KEY_FILE: { what: 'Its private key (PEM).' },
  TM_TLS_FALLBACK_FILE: {
    what: 'A key and its certificate in one file (PEM), for names that the other certificate lacks.',
  },
  TM_TLS_DOMAINS_DIR: {
    unset: 'set by a server with ACME',
    what: 'A folder with `DOMAIN.pem`, key and chain, for each [custom domain](reference/status-pages.md#custom-domain).',
  },
  TM_FORMER_HOSTS: {
    what: 'Earlier host names of the API or the broker. Agents that use one [move](operations.md#rename-the-server) to the current addresses.',
  },
  TM_TRUSTED_PROXIES: {
    what: 'Addresses or CIDR blocks of [proxies](proxies.md#behind-a-reverse-proxy).',
  },
  TM_SUBSCRIBER_NETWORKS: {
    what: 'Private networks that [webhooks of subscribers](reference/status-pages.md#webhooks-of-subscribers) may be in.',
  },
  TM_CORS_ORIGINS: { what: 'Origins that may call the API.' },
  TM_API_LIMITS: { what: 'Other values for the [API limits](limits.md).' },
  NODE_EXTRA_CA_CERTS: { what: 'Further authorities that Node.js trusts, such as the broker’s.' },
} as const;

const KEYS = {
  TM_ROOT_FILE: { unset: 'required', what: '`root.json`.' },
  TM_ROOT_KEY_FILE: {
    what: 'A copy of the root key. While the file exists, the console can [add regions](agents.md#add-a-region).',
  },
  TM_BACKUP_KEY_FILE: {
    unset: 'set by `up` and the server',
    what: '`backup.key`, for the [recovery file](backups.md#the-recovery-file).',
  },
  TM_KEYRING_FILE: { unset: 'required', what: '`keyring.json`.' },
  TM_REPORT_KEY_FILE: { unset: 'required', what: '`coordinator-report.key`.' },
  TM_ADMIN_TOKEN_FILE: {
    unset: 'required',
    what: '`admin.token`, which is created if it is missing.',
  },
  TM_SECRET_KEY_FILE: {
    unset: 'created beside the admin token',
    what: '`secret.key`, which encrypts stored secrets.',
  },
  TM_LOG_KEY_FILE: { what: '`log.key`, needed if the key ring names a log.' },
  TM_PUSH_KEY_FILE: {
    what: '`push.key`, for heartbeats. It reserves the agent, region and group name `push`.',
  },
  TM_ENROLMENT_KEY_FILE: { what: '`enrolment.key`, to add and revoke agents.' },
  TM_NATS_SEED_FILE: { what: '`coordinator.nk`, to authenticate to the broker.' },
  TM_NATS_ACCOUNT_SEED_FILE: {
    what: '`nats-account.nk`, to issue [broker credentials](keys.md#broker-credentials).',
  },
  TM_OWN_AGENTS: {
    unset: 'set by `up` and by an installed server',
    what: 'Agents that never joined and may [renew their credentials](keys.md#broker-credentials), as `name=NKEY`, comma-separated.',
  },
} as const;

const STORAGE = {
  DATABASE_URL: {
    unset: 'required',
    what: 'The address of [PostgreSQL](own-servers.md#postgresql).',
  },
  DATABASE_URL_FILE: { what: 'A file that holds it instead. It is read again when a login fails.' },
  TM_DATABASE_REPLICA_URL: { what: 'A [read replica](storage.md#read-replica).' },
  TM_SHARDS: {
    fallback: `${SHARD_COUNT}`,
    what: '16, 32, 64, 128 or 256: at least [four for each coordinator](own-servers.md#more-shards).',
  },
  TM_SERVER_RATE: {
    fallback: 'auto',
    what: 'The most requests a second that checks [send to one server](reference/monitors.md#many-monitors-on-one-server). `auto` sets no ceiling.',
  },
  ...RETENTION_SETTINGS,
  TM_CONFIRM_DATE: {
    what: 'Today’s date in UTC, to accept a [jump of the clock](reliability.md#wrong-clocks).',
  },
  TM_STATE_FILE: {
    unset: 'set by `up` and the server',
    what: 'A writable file for each coordinator, so that [recoveries](reliability.md#losing-the-database) survive a restart.',
  },
  TM_CHANNELS_FILE: {
    unset: 'set by `up` and the server',
    what: 'Where a copy of the channels is kept, to notify them [while no coordinator runs](reliability.md#parts-that-crash-or-hang).',
  },
  TM_DEMO_URL: {
    unset: 'set by `up` for its demo',
    what: 'The control address of the demo shop, which a button of the console breaks.',
  },
  TM_DEMO_SECRET_FILE: { unset: 'set by `up` for its demo', what: 'The secret of that address.' },
  TM_DEMO_END_FILE: {
    unset: 'set by `up` for its demo',
    what: 'The file through which the console asks `up` to end the demo.',
  },
  TM_WATCH_DISK: {
    unset: 'the data folder of `up` or the server',
    what: 'A folder on the [disk to watch](reliability.md#disks-memory-and-file-descriptors).',
  },
} as const;

const INTEGRATIONS = {
  TM_LOG_LEVEL: { fallback: 'info', what: '`fatal` to `trace`, or `silent`.' },
  TM_METRICS_PUBLIC: {
    fallback: '0',
    what: '`1` serves [`/metrics`](metrics.md) without a token.',
  },
  TM_METRICS_MONITORS: { fallback: '2000', what: 'How many monitors get series of their own.' },
  TM_REMOTE_WRITE_URL: {
    what: 'A receiver of [remote write](metrics.md#remote-write), optionally with `user:password@`.',
  },
  TM_REMOTE_WRITE_TENANT: { what: 'The tenant in Mimir or Thanos.' },
  TM_REMOTE_WRITE_INTERVAL: { fallback: '30', what: 'Seconds between writes, up to 240.' },
  OTEL_EXPORTER_OTLP_ENDPOINT: {
    what: 'A collector of [traces](metrics.md#traces), such as `http://collector:4318`.',
  },
  TM_TRACE_URL_TEMPLATE: { what: 'The link to a trace, with `{traceId}` in it.' },
  TM_DASHBOARD_URL_TEMPLATE: { what: 'The link to a dashboard, with `{monitor}` in it.' },
  TM_LOGS_URL_TEMPLATE: {
    what: 'The link to your logs, with [placeholders](metrics.md#links-in-alerts) such as `{service}`.',
  },
  TM_DEADMAN_URL: {
    what: 'The [dead man’s switch](reliability.md#dead-mans-switch), optionally with `user:password@`. It is never logged.',
  },
  TM_DEADMAN_INTERVAL: { fallback: '60', what: 'Seconds between its requests, up to 86400.' },
  TM_TIMESTAMP_URLS: { what: 'The [time-stamping authorities](keys.md#time-stamps).' },
  TM_WITNESS_URLS: {
    unset: 'from the key ring',
    what: '[External witnesses](keys.md#external-witnesses), as `name=https://host/path`.',
  },
  TM_RDAP_BOOTSTRAP_URL: {
    fallback: 'https://data.iana.org/rdap/dns.json',
    what: 'The list of registries for [domain warnings](warnings.md#domain), or `off`.',
  },
  TM_GLOBALPING: {
    what: '`on` or `off` for [Globalping](second-opinion.md#globalping). Unset, it is off until switched on in the console.',
  },
  TM_GLOBALPING_URL: { fallback: 'https://api.globalping.io', what: 'Its API.' },
  TM_GLOBALPING_TOKEN: { what: 'A token for it, which doubles the allowance.' },
  TM_BORROWED_TARGETS: {
    what: 'Private networks and names that [external probes](second-opinion.md) may be asked about.',
  },
  TM_GATE_FILE: { what: 'The gate’s [stages](gate.md#stages-and-thresholds).' },
  TM_OPA_URL: { what: 'A document of [Open Policy Agent](gate.md#open-policy-agent).' },
  TM_OPA_TOKEN: { what: 'Its bearer token.' },
  TM_OPA_TOKEN_FILE: { what: 'A file that holds it instead.' },
} as const;

const SIGN_IN = {
  TM_OIDC_ISSUER: { what: 'The URL of the identity provider.' },
  TM_OIDC_CLIENT_ID: { what: 'The client id.' },
  TM_OIDC_CLIENT_SECRET: { unset: 'PKCE only', what: 'The client secret.' },
  TM_OIDC_CLIENT_SECRET_FILE: { what: 'A file that holds it instead.' },
  TM_OIDC_CLIENT_AUTH: {
    unset: 'tries both',
    what: '`client_secret_basic` or `client_secret_post`.',
  },
  TM_OIDC_NAME: { unset: 'the issuer’s host', what: 'The label of the button.' },
  TM_OIDC_SCOPES: { fallback: 'openid email profile', what: 'The scopes to request.' },
  TM_OIDC_GROUPS_CLAIM: { fallback: 'groups', what: 'The claim that holds a person’s groups.' },
  TM_OIDC_TRUST_EMAIL: {
    fallback: 'off',
    what: '`on` takes the identity provider’s addresses [without `email_verified`](#trusted-email-addresses).',
  },
  TM_OIDC_ADMINS: { what: 'Users and groups with full access.' },
  TM_OIDC_OPERATORS: {
    what: 'Those who may read, run checks, and change monitors, incidents, maintenance and channels.',
  },
  TM_OIDC_READERS: { what: 'Those who may only read.' },
  TM_OIDC_SESSION_HOURS: { fallback: '12', what: 'The longest session, up to 168.' },
} as const;

/** By the section of the docs. */
export const COORDINATOR_SETTINGS = {
  network: NETWORK,
  keys: KEYS,
  storage: STORAGE,
  integrations: INTEGRATIONS,
  'sign-in': SIGN_IN,
} satisfies Record<string, Record<string, SettingDescription>>;

export const SETTINGS = { ...NETWORK, ...KEYS, ...STORAGE, ...INTEGRATIONS, ...SIGN_IN };

export type SettingName = keyof typeof SETTINGS;

/** The settings that have a value when they are not set. */
export type DefaultedName = {
  [Name in SettingName]: (typeof SETTINGS)[Name] extends { fallback: string } ? Name : never;
}[SettingName];
