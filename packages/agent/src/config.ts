/** The agent's settings: the only file of this process that reads the environment. */
import { delimiter, resolve } from 'node:path';
import { parseVkey } from '@trustmonitor/evidence';
import { createGuard, type Plugin } from '@trustmonitor/probes';
import { EndpointError, tracesUrlIn } from '@trustmonitor/tracing';
import { messageOf } from './errors.ts';
import { readPluginsFile } from './plugins.ts';
import { readJoined, settingsOf } from './joined.ts';
import { Slug, TrustMonitorError, parserOf, readAll } from '@trustmonitor/protocol';

/** An endpoint whose response shows that the agent's network works. */
export type CanaryTarget =
  | { readonly kind: 'tcp'; readonly host: string; readonly port: number }
  | { readonly kind: 'http'; readonly url: string };

interface Setting<T> {
  readonly name: string;
  /** One sentence for `--help` and the documentation. */
  readonly what: string;
  /** The default; null if the setting is required. */
  readonly fallback: string | null;
  /** Throws an `Error` that describes the problem. `env`: for settings that depend on others. */
  readonly parse: (text: string, env: Environment) => T;
}

export const AGENT_SETTINGS = {
  natsUrl: {
    name: 'TM_NATS_URL',
    what: 'Broker URLs, comma-separated: nats://host:port or tls://host:port. Or one wss://host/v1/broker.',
    fallback: null,
    parse: natsUrl,
  },
  network: {
    name: 'TM_NETWORK',
    what: 'Name of the installation.',
    fallback: null,
    parse: slug,
  },
  region: {
    name: 'TM_REGION',
    what: 'Region of this agent.',
    fallback: null,
    parse: slug,
  },
  agent: {
    name: 'TM_AGENT',
    what: 'Unique name of this agent.',
    fallback: null,
    parse: slug,
  },
  dataDirectory: {
    name: 'TM_DATA_DIR',
    what: 'Folder for the agent’s keys and spool; created with mode 0700.',
    fallback: null,
    parse: (text) => resolve(text),
  },
  allowTargets: {
    name: 'TM_ALLOW_TARGETS',
    what: 'Private targets this agent may probe: CIDRs, addresses, names or *.name, comma-separated. Default: none, or its own network in a private region.',
    fallback: '',
    parse: allowList,
  },
  plugins: {
    name: 'TM_PLUGINS_FILE',
    what: 'YAML file listing the programs that plugin checks may run (docs/plugins.md).',
    fallback: '',
    parse: (text) => (text === '' ? new Map<string, Plugin>() : readPluginsFile(resolve(text))),
  },
  hiddenFromPlugins: {
    name: 'TM_PLUGINS_HIDE',
    what: 'Folders and files that plugins must not read, separated as in PATH. The data folder, and a server’s keys, are always hidden.',
    fallback: '',
    parse: (text) => text.split(delimiter).flatMap((path) => (path === '' ? [] : resolve(path))),
  },
  containerSockets: {
    name: 'TM_CONTAINER_SOCKETS',
    what: 'Sockets of Docker or Podman that container checks may use (docs/services.md), comma-separated.',
    fallback: '',
    parse: socketPaths,
  },
  browser: {
    name: 'TM_BROWSER',
    what: 'Chromium for browser checks (docs/browser.md): auto, off, its path, or unix:PATH for its service.',
    fallback: 'auto',
    parse: (browser, env) => ({ browser, searchPath: env['PATH'] ?? '' }),
  },
  browserIsolation: {
    name: 'TM_BROWSER_ISOLATION',
    what: 'on, or off to run a browser with only its own sandbox where the machine cannot isolate it.',
    fallback: 'on',
    parse: oneOf('on', 'off'),
  },
  browserConcurrency: {
    name: 'TM_BROWSER_CONCURRENCY',
    what: 'Maximum number of browsers at a time; further browser checks wait.',
    fallback: '2',
    parse: integer(1, 32),
  },
  browserMemoryMb: {
    name: 'TM_BROWSER_MEMORY_MB',
    what: 'Memory for one browser check, in MiB. A page that needs more is ended, and the agent abstains.',
    fallback: '1024',
    parse: integer(256, 16_384),
  },
  apiUrl: {
    name: 'TM_API_URL',
    what: 'URL of the coordinator’s API, used to renew the broker credential if keepalives fail.',
    fallback: '',
    parse: apiUrl,
  },
  logKey: {
    name: 'TM_LOG_VKEY',
    what: 'Verifier key of the log to witness (name+id+key, from the key ring’s policy).',
    fallback: '',
    parse: (text) => (text === '' ? null : parseVkey(text)),
  },
  witnessAddress: {
    name: 'TM_WITNESS_HTTP_ADDR',
    what:
      'host:port on which to serve the witness API (c2sp.org/tlog-witness); needs ' +
      'TM_LOG_VKEY. Default: the witness is reachable only through the broker.',
    fallback: '',
    parse: (text) => (text === '' ? null : address(text)),
  },
  metricsAddress: {
    name: 'TM_METRICS_ADDR',
    what: 'Private host:port on which to serve Prometheus metrics, without authentication.',
    fallback: '',
    parse: (text) => (text === '' ? null : address(text)),
  },
  tracesUrl: {
    name: 'OTEL_EXPORTER_OTLP_ENDPOINT',
    what:
      'OTLP/HTTP endpoint for traces, such as http://collector:4318. Default: off. ' +
      'OTEL_EXPORTER_OTLP_TRACES_ENDPOINT, OTEL_TRACES_EXPORTER and OTEL_SDK_DISABLED also apply.',
    fallback: '',
    parse: (_text, env) => tracesUrlIn(env),
  },
  trafficFile: {
    name: 'TM_TRAFFIC_FILE',
    what:
      'YAML file that lists the access logs to count requests in, see docs/traffic.md. Default: ' +
      'traffic.yaml in the data folder, if it exists.',
    fallback: '',
    parse: (text) => (text === '' ? null : resolve(text)),
  },
  canaries: {
    name: 'TM_CANARIES',
    what:
      'Addresses for connectivity checks: tcp://host:port or http(s)://..., ' +
      'comma-separated, or off. A private address tests the local network. Default: Cloudflare’s and Quad9’s, on port 443.',
    fallback: '',
    parse: canaries,
  },
  lastResortSeconds: {
    name: 'TM_LAST_RESORT_SECONDS',
    what: 'Seconds without a coordinator before the last-resort alert.',
    fallback: '300',
    parse: integer(10, 86_400),
  },
  concurrency: {
    name: 'TM_CONCURRENCY',
    what: 'Maximum number of concurrent probes; the same number of jobs may be queued.',
    fallback: '512',
    parse: integer(1, 10_000),
  },
  spoolMaxBytes: {
    name: 'TM_SPOOL_MAX_BYTES',
    what: 'Maximum size of the results kept on disk until the coordinator has stored them.',
    fallback: String(256 * 1024 * 1024),
    parse: integer(1024 * 1024, Number.MAX_SAFE_INTEGER),
  },
  loopDelayLimitMs: {
    name: 'TM_LOOP_DELAY_LIMIT_MS',
    what: 'Above this event-loop delay the agent abstains on what its own slowness can explain.',
    fallback: '250',
    parse: integer(20, 60_000),
  },
  logLevel: {
    name: 'TM_LOG_LEVEL',
    what: 'fatal, error, warn, info, debug, trace or silent.',
    fallback: 'info',
    parse: oneOf('fatal', 'error', 'warn', 'info', 'debug', 'trace', 'silent'),
  },
} as const satisfies Record<string, Setting<unknown>>;

/** Apart from the others, because it is a secret. */
export const JOIN_TOKEN_SETTING = {
  name: 'TM_JOIN_TOKEN',
  what: 'Token with which the agent joins at its first start.',
  fallback: '',
  parse: (text) => (text === '' ? null : text),
} as const satisfies Setting<string | null>;

type Settings = typeof AGENT_SETTINGS;

/** The settings in force, all checked. No secret is among them: an agent makes its own keys. */
export type AgentConfig = { readonly [K in keyof Settings]: ReturnType<Settings[K]['parse']> };

export type Environment = Readonly<Record<string, string | undefined>>;

/** Like `readConfig`, with the settings saved at join time as defaults. */
export async function readSettings(env: Environment): Promise<AgentConfig> {
  const { dataDirectory } = AGENT_SETTINGS;
  const given = Object.entries(env).filter(([, value]) => value?.trim() !== '');
  const folder = env[dataDirectory.name]?.trim() ?? '';
  const joined = folder === '' ? null : await readJoined(dataDirectory.parse(folder));
  return readConfig({ ...settingsOf(joined), ...Object.fromEntries(given) });
}

export interface JoinSettings extends Pick<AgentConfig, 'dataDirectory' | 'apiUrl'> {
  readonly token: string | null;
  readonly agent: string | null;
}

/** What an agent needs before it has joined. Null if it has neither a token nor a folder that could hold one. */
export function readJoinSettings(env: Environment): JoinSettings | null {
  const { dataDirectory, agent } = AGENT_SETTINGS;
  const isSet = ({ name }: Setting<unknown>): boolean => (env[name]?.trim() ?? '') !== '';
  if (!isSet(JOIN_TOKEN_SETTING) && !isSet(dataDirectory)) return null;
  return readAll({
    token: () => read(env, JOIN_TOKEN_SETTING),
    dataDirectory: () => read(env, dataDirectory),
    apiUrl: () => read(env, AGENT_SETTINGS.apiUrl),
    agent: () => (isSet(agent) ? read(env, agent) : null),
  });
}

/** Reads and checks all settings; throws one `config.invalid` that names every bad variable. */
export function readConfig(env: Environment): AgentConfig {
  const readers = Object.entries<Setting<unknown>>(AGENT_SETTINGS).map(([key, setting]) => [
    key,
    () => read(env, setting),
  ]);
  return readAll(Object.fromEntries(readers) as Record<string, () => unknown>) as AgentConfig;
}

/** An empty variable counts as unset: shells and compose files produce them. */
function read<T>(env: Environment, setting: Setting<T>): T {
  const given = env[setting.name]?.trim() ?? '';
  const text = given === '' ? setting.fallback : given;
  if (text === null) throw invalid(setting.name, 'is not set');
  try {
    return setting.parse(text, env);
  } catch (error) {
    throw invalid(error instanceof EndpointError ? error.variable : setting.name, messageOf(error));
  }
}

function invalid(pointer: string, detail: string): TrustMonitorError {
  return new TrustMonitorError('config.invalid', `${pointer} ${detail}`, {
    where: pointer,
    fields: [{ pointer, detail }],
    hint: `${pointer}: ${describe(pointer)}`,
  });
}

function describe(name: string): string {
  const settings: readonly Setting<unknown>[] = Object.values(AGENT_SETTINGS);
  // A variable that modifies another setting is described with that setting.
  return settings.find(({ name: own, what }) => own === name || what.includes(name))?.what ?? '';
}

const slugParser = parserOf(Slug);

function slug(text: string): string {
  const fits: boolean = slugParser.check(text);
  if (fits) return text;
  throw new Error(`is "${text}", not a name of 1 to 63 lower-case letters, digits and dashes`);
}

function natsUrl(text: string): string {
  const schemes = text.includes(',') ? /^(nats|tls):$/ : /^(nats|tls|wss?):$/;
  for (const part of text.split(',')) {
    const url = urlOf(part.trim());
    if (url === null || !schemes.test(url.protocol) || url.hostname === '') {
      throw new Error(`has "${part.trim()}", not nats://host:port`);
    }
    // A password in a URL would end up in logs; agents are known by their key.
    if (url.username !== '' || url.password !== '') {
      throw new Error('holds a user or password; agents are known to the broker by their NKey');
    }
  }
  return text;
}

/** An IPv6 host is in brackets; port 0 means any free port. */
function address(text: string): { readonly host: string; readonly port: number } {
  const match = /^(\[[0-9a-fA-F:]+\]|[^:]+):(\d{1,5})$/.exec(text);
  const port = Number(match?.[2]);
  if (match?.[1] === undefined || port > 65_535) throw new Error(`is "${text}", not host:port`);
  return { host: bare(match[1]), port };
}

function apiUrl(text: string): string | null {
  if (text === '') return null;
  if (/^https?:$/.test(urlOf(text)?.protocol ?? '')) return text;
  throw new Error(`is "${text}", not an http or https URL`);
}

function allowList(text: string): readonly string[] {
  const allow = listOf(text);
  try {
    createGuard({ allow });
    return allow;
  } catch (error) {
    throw new Error(`is not usable: ${messageOf(error)}`, { cause: error });
  }
}

function socketPaths(text: string): readonly string[] {
  const paths = listOf(text).map((item) => item.replace(/^unix:\/\//, ''));
  const wrong = paths.find((path) => !path.startsWith('/'));
  if (wrong === undefined) return paths;
  throw new Error(`has "${wrong}", not an absolute path such as /var/run/docker.sock`);
}

/** Null leaves the choice to the agent. */
function canaries(text: string): readonly CanaryTarget[] | null {
  if (text === '') return null;
  if (text === 'off') return [];
  return listOf(text).map((item) => {
    const url = urlOf(item);
    if (url?.protocol === 'http:' || url?.protocol === 'https:') return { kind: 'http', url: item };
    if (url?.protocol === 'tcp:' && url.hostname !== '' && url.port !== '') {
      return { kind: 'tcp', host: bare(url.hostname), port: Number(url.port) };
    }
    throw new Error(`has "${item}", neither tcp://host:port nor http(s)://...`);
  });
}

function urlOf(text: string): URL | null {
  return URL.canParse(text) ? new URL(text) : null;
}

/** `[::1]` -> `::1`, as sockets expect. */
export function bare(hostname: string): string {
  return hostname.replace(/^\[|\]$/g, '');
}

function integer(minimum: number, maximum: number): (text: string) => number {
  return (text) => {
    const value = /^\d{1,16}$/.test(text) ? Number(text) : Number.NaN;
    if (value >= minimum && value <= maximum) return value;
    throw new Error(`is "${text}", not a whole number from ${minimum} to ${maximum}`);
  };
}

function oneOf<const T extends string>(...values: readonly T[]): (text: string) => T {
  return (text) => {
    const value = values.find((candidate) => candidate === text);
    if (value !== undefined) return value;
    throw new Error(`is "${text}", not one of ${values.join(', ')}`);
  };
}

function listOf(text: string): string[] {
  return text
    .split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '');
}
