/** Better Stack: the responses of `GET /api/v2/monitors` and `/api/v2/heartbeats`. */
import {
  NEW_PING_URL,
  settle,
  skip,
  type Draft,
  type Imported,
  type Note,
  type Probed,
  type AddNote,
  type SourceText,
} from '../draft.ts';
import { escaped, quoted } from '../quoted.ts';
import {
  fieldsOf,
  given,
  isFalse,
  isTrue,
  listOf,
  noteNonNumbers,
  numberOf,
  orNull,
  rowsOf,
  textOf,
  type Fields,
} from '../values.ts';
import { httpInput } from './http.ts';
import { itemsIn } from './read.ts';

const HINT = 'save the response of GET https://uptime.betterstack.com/api/v2/monitors';
const TIMING = [
  'check_frequency',
  'request_timeout',
  'confirmation_period',
  'recovery_period',
  'grace',
];

export function importBetterStack(files: readonly SourceText[]): Imported {
  const notes: Note[] = [
    { where: 'escalation policies', what: 'are not in the file: write `notifications`' },
  ];
  const drafts = itemsIn(files, ['data'], HINT).flatMap((item): Draft[] => {
    const one = fieldsOf(item['attributes']);
    const name = textOf(one['pronounceable_name'] ?? one['name']) ?? textOf(one['url']) ?? '';
    const where = `${textOf(item['type']) ?? 'monitor'} ${textOf(item['id']) ?? '?'} "${name}"`;
    const note: AddNote = (what) => notes.push({ where, what });
    noteNonNumbers(one, TIMING, note);
    const general = { name, ...(isTrue(one['paused']) ? { enabled: false } : {}) };
    const maintenance = windowOf(one, note);
    if (item['type'] === 'heartbeat') {
      note(NEW_PING_URL);
      const heartbeat = given({ period: numberOf(one['period']), grace: numberOf(one['grace']) });
      const input = { ...general, type: 'heartbeat', heartbeat };
      return [{ where, input, maintenance }];
    }
    const probe = probeOf(one, note);
    if ('why' in probe) return skip(probe.why, note);
    noteExpiryAlerts(one, note);
    const input = { ...general, ...timingOf(one), ...probe.input };
    return [{ ...probe, where, input, maintenance }];
  });
  return settle(drafts, notes);
}

function timingOf(monitor: Fields): Fields {
  const interval = numberOf(monitor['check_frequency']) ?? 180;
  const recovery = numberOf(monitor['recovery_period']) ?? 0;
  return {
    interval,
    timeout: Math.min(timeoutOf(monitor), interval),
    confirm: { after: numberOf(monitor['confirmation_period']) ?? 0 },
    recover: { rounds: Math.min(20, 1 + Math.ceil(recovery / interval)) },
  };
}

/** In seconds for HTTP, in milliseconds for other types. */
function timeoutOf(monitor: Fields): number {
  const timeout = numberOf(monitor['request_timeout']) ?? 30;
  return timeout >= 500 ? timeout / 1_000 : timeout;
}

function noteExpiryAlerts(monitor: Fields, note: AddNote): void {
  for (const [kind, field] of [
    ['certificate', 'ssl_expiration'],
    ['domain', 'domain_expiration'],
  ] as const) {
    const days = numberOf(monitor[field]) ?? -1;
    if (days > 0)
      note(
        `warns 21 days before its ${kind} expires: for ${days}, add warnings: { ${kind}: ${days}d }`,
      );
  }
}

function probeOf(monitor: Fields, note: AddNote): Probed {
  const type = textOf(monitor['monitor_type']) ?? 'status';
  const address = textOf(monitor['url']) ?? '';
  const keyword = textOf(monitor['required_keyword']) ?? '';
  switch (type) {
    case 'status':
      return http(monitor, 'status in 2xx');
    case 'expected_status_code':
      return http(monitor, `status in ${listOf(monitor['expected_status_codes']).join(', ')}`);
    case 'keyword':
      return http(monitor, 'status < 600', `body contains ${quoted(keyword)}`);
    case 'keyword_absence':
      return http(monitor, 'status < 600', `body not contains ${quoted(keyword)}`);
    case 'ping':
      return { input: { type: 'icmp', host: address } };
    case 'tcp':
    case 'smtp':
    case 'pop':
    case 'imap':
      return port(type, address, monitor, note);
    case 'dns':
      return { input: { type: 'dns', host: monitor['request_body'], dns: { server: address } } };
    default:
      return { why: `there is no check for ${type}` };
  }
}

/** Ports with implicit TLS. */
const SECURE: ReadonlySet<number | null> = new Set([465, 993, 995]);
const GREETINGS: Readonly<Record<string, string>> = { pop: '^\\+OK', imap: '^\\* OK' };

/** One monitor may list several ports. */
function port(type: string, host: string, monitor: Fields, note: AddNote): Probed {
  const [first = '', ...others] = (textOf(monitor['port']) ?? '').split(',');
  const number = numberOf(first.trim());
  if (others.length > 0) {
    note(`checks port ${first} only: write another monitor for ${others.join(', ')}`);
  }
  if (type === 'smtp') return { input: { type, host, port: number } };
  const keyword = textOf(monitor['required_keyword']);
  const expect = keyword === null ? GREETINGS[type] : escaped(keyword);
  const tcp = {
    ...(SECURE.has(number) && type !== 'tcp' ? { implicitTls: true } : {}),
    ...(expect === undefined ? {} : { script: [{ expect }] }),
  };
  return { input: { type: 'tcp', host, port: number, ...given({ tcp: orNull(tcp) }) } };
}

function http(monitor: Fields, ...texts: readonly string[]): Probed {
  const input = httpInput({
    url: textOf(monitor['url']) ?? '',
    method: textOf(monitor['http_method']),
    headers: rowsOf(monitor['request_headers']).map(
      ({ name, value }) => [String(name), value] as const,
    ),
    body: textOf(monitor['request_body']),
    username: textOf(monitor['auth_username']),
    isFollowing: !isFalse(monitor['follow_redirects']),
    isVerifying: !isFalse(monitor['verify_ssl']),
    ipFamily: textOf(monitor['ip_version']),
    proxy: proxyOf(monitor),
  });
  return { input, assertions: texts.map((text) => ({ text, source: text })) };
}

function proxyOf(monitor: Fields): Fields | null {
  const [host = '', userinfo] = (textOf(monitor['proxy_host']) ?? '').split('@').reverse();
  if (host === '') return null;
  const [username] = userinfo?.split(':') ?? [];
  return {
    url: `http://${host}:${textOf(monitor['proxy_port']) ?? '80'}`,
    ...(username === undefined ? {} : { username, password: { secretRef: 'http.proxy.password' } }),
  };
}

const DAYS = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'];

function windowOf(monitor: Fields, note: AddNote): Fields[] {
  const [from, to] = ['maintenance_from', 'maintenance_to'].map((name) => minutesOf(monitor[name]));
  if (from === undefined || to === undefined || from === null || to === null) return [];
  const timezone = textOf(monitor['maintenance_timezone']) ?? 'UTC';
  const days = listOf(monitor['maintenance_days']).map((day) => DAYS.indexOf(String(day)));
  // Rails names such as "Eastern Time (US & Canada)" are not IANA time zones.
  if (!/^(?:UTC|[A-Za-z_]+\/[A-Za-z_/+-]+)$/.test(timezone) || to === from) {
    note(`its maintenance (${timezone}) was left out: write it as \`cron\` and \`duration\``);
    return [];
  }
  const on = days.length === 0 || days.length === 7 ? '*' : days.toSorted().join(',');
  const minutes = to > from ? to - from : to - from + 1_440;
  const cron = `${from % 60} ${Math.floor(from / 60)} * * ${on}`;
  return [{ cron, duration: `${minutes}m`, timezone, reason: 'Planned maintenance' }];
}

function minutesOf(value: unknown): number | null {
  const [, hour, minute] = /^(?:.*T)?(\d\d):(\d\d)/.exec(textOf(value) ?? '') ?? [];
  return hour === undefined ? null : Number(hour) * 60 + Number(minute);
}
