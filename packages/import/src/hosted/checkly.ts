/** Checkly: the response of `GET /v1/checks`. */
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
import {
  fieldsOf,
  given,
  isFalse,
  isTrue,
  listOf,
  numberOf,
  orNull,
  rowsOf,
  textOf,
  type Fields,
} from '../values.ts';
import { assertionsOf } from './checkly-assertions.ts';
import { httpInput } from './http.ts';
import { itemsIn } from './read.ts';

const HINT = 'save the response of GET https://api.checklyhq.com/v1/checks?limit=100';

export function importCheckly(files: readonly SourceText[]): Imported {
  const notes: Note[] = [
    {
      where: 'alert channels and settings of the account',
      what: 'are not in the file: write `notifications`',
    },
  ];
  const drafts = itemsIn(files, ['data'], HINT).flatMap((check): Draft[] => {
    const name = textOf(check['name']) ?? '';
    const where = `check ${textOf(check['id']) ?? '?'} "${name}"`;
    const note: AddNote = (what) => notes.push({ where, what });
    const probe = probeOf(check, note);
    if ('why' in probe) return skip(probe.why, note);
    if (JSON.stringify(check['request'] ?? '').includes('{{')) {
      note('has variables, {{NAME}}: write their values');
    }
    const input = {
      name,
      ...(isFalse(check['activated']) ? { enabled: false } : {}),
      ...given({ labels: orNull(labelsOf(check)) }),
      ...(probe.input['type'] === 'heartbeat' ? {} : timingOf(check)),
      ...probe.input,
    };
    return [{ ...probe, where, input }];
  });
  return settle(drafts, notes);
}

const labelsOf = (check: Fields): Fields =>
  Object.fromEntries(listOf(check['tags']).map((tag) => [String(tag).slice(0, 63), '']));

function timingOf(check: Fields): Fields {
  // With frequency 0, the offset is the interval in seconds.
  const frequency = numberOf(check['frequency']) ?? 10;
  const interval = frequency === 0 ? (numberOf(check['frequencyOffset']) ?? 60) : frequency * 60;
  const timeout = (numberOf(check['maxResponseTime']) ?? 20_000) / 1_000;
  const degraded = numberOf(check['degradedResponseTime']);
  return {
    interval,
    timeout: Math.min(timeout, interval),
    ...given({ degradedAfter: degraded === null ? null : degraded / 1_000 }),
    confirm: confirmOf(check, interval),
  };
}

/** Combines the retries with the failed runs, or minutes, after which Checkly alerts. */
function confirmOf(check: Fields, interval: number): Fields {
  const settings = fieldsOf(check['alertSettings']);
  const isOwn = !isTrue(check['useGlobalAlertSettings']);
  const runs = numberOf(fieldsOf(settings['runBasedEscalation'])['failedRunThreshold']) ?? 1;
  const minutes = numberOf(fieldsOf(settings['timeBasedEscalation'])['minutesFailingThreshold']);
  const isTimed = settings['escalationType'] === 'TIME_BASED';
  const escalation = isTimed ? (minutes ?? 0) * 60 : (runs - 1) * interval;
  const rounds = isOwn && !isTimed ? runs : 1;
  return {
    rounds: Math.min(20, Math.max(1, rounds)),
    after: retrying(fieldsOf(check['retryStrategy'])) + (isOwn ? escalation : 0),
  };
}

/** Seconds until the last attempt of one run. */
function retrying(strategy: Fields): number {
  const base = numberOf(strategy['baseBackoffSeconds']) ?? 0;
  const count = numberOf(strategy['maxRetries']) ?? 0;
  const type = strategy['type'];
  const waits = Array.from({ length: count }, (_, i) => {
    if (type === 'LINEAR') return base * (i + 1);
    return type === 'EXPONENTIAL' ? base ** (i + 1) : base;
  });
  const whole = waits.reduce((sum, wait) => sum + wait, 0);
  return Math.min(whole, numberOf(strategy['maxDurationSeconds']) ?? 600);
}

const UNIT_SECONDS: Readonly<Record<string, number>> = {
  seconds: 1,
  minutes: 60,
  hours: 3_600,
  days: 86_400,
};

function probeOf(check: Fields, note: AddNote): Probed {
  const request = fieldsOf(check['request']);
  const type = textOf(check['checkType']) ?? '';
  const shouldFail = isTrue(check['shouldFail']);
  if (shouldFail && type !== 'API' && type !== 'URL')
    return { why: 'it expects the check to fail' };
  switch (type) {
    case 'API':
    case 'URL':
      return http(check, request, shouldFail ? 'status >= 400' : 'status < 400', note);
    case 'TCP': {
      const { hostname, port, data } = request;
      const script = [{ send: data }, { expect: '(?s).' }];
      const tcp = textOf(data) === null ? {} : { tcp: { script } };
      const input = { type: 'tcp', host: hostname, port: numberOf(port), ...tcp };
      return { input, assertions: assertionsOf(request, note) };
    }
    case 'DNS': {
      const { query, recordType, nameServer, port } = request;
      const server = textOf(nameServer);
      const dns = given({
        recordType,
        server: server === null ? null : `${server}:${numberOf(port) ?? 53}`,
      });
      const input = { type: 'dns', host: query, dns };
      return { input, assertions: assertionsOf(request, note) };
    }
    case 'ICMP': {
      const icmp = { count: numberOf(request['pingCount']) ?? 10, ...familyOf(request) };
      const lost = {
        text: `loss <= ${numberOf(check['maxPacketLossThreshold']) ?? 20}%`,
        source: '',
      };
      const input = { type: 'icmp', host: request['hostname'], icmp };
      return { input, assertions: [lost, ...assertionsOf(request, note)] };
    }
    case 'SSL': {
      const { hostname, port, skipChainValidation } = fieldsOf(request['sslConfig']);
      const tls = skipChainValidation === true ? { tls: { verify: false } } : {};
      const input = { type: 'tls', host: hostname, port: numberOf(port) ?? 443, ...tls };
      return { input, assertions: assertionsOf(request, note) };
    }
    case 'HEARTBEAT':
      return heartbeat(fieldsOf(check['heartbeat']), note);
    default:
      return { why: `there is no check for ${type.toLowerCase() || 'it'}` };
  }
}

function heartbeat({ period, periodUnit, grace, graceUnit }: Fields, note: AddNote): Probed {
  note(NEW_PING_URL);
  const seconds = (value: unknown, unit: unknown) =>
    (numberOf(value) ?? 0) * (UNIT_SECONDS[String(unit)] ?? 1);
  const times = { period: seconds(period, periodUnit), grace: seconds(grace, graceUnit) };
  return { input: { type: 'heartbeat', heartbeat: times } };
}

const familyOf = (request: Fields): Fields => {
  const family = textOf(request['ipFamily'])?.toLowerCase();
  return family === 'ipv6' ? { ipFamily: family } : {};
};

const CONTENT_TYPES: Readonly<Record<string, string>> = {
  JSON: 'application/json',
  GRAPHQL: 'application/json',
  FORM: 'application/x-www-form-urlencoded',
};

function http(check: Fields, request: Fields, status: string, note: AddNote): Probed {
  const scripts = [
    'setupSnippetId',
    'tearDownSnippetId',
    'localSetupScript',
    'localTearDownScript',
  ];
  if (scripts.some((name) => textOf(check[name]) !== null)) note('its scripts were left out');
  const contentType = CONTENT_TYPES[textOf(request['bodyType']) ?? ''];
  const body = textOf(request['body']);
  const input = httpInput({
    url: withQuery(textOf(request['url']) ?? '', listOf(request['queryParameters'])),
    method: textOf(request['method']),
    headers: [
      ...(contentType === undefined || body === null
        ? []
        : [['content-type', contentType] as const]),
      ...rowsOf(request['headers']).map(({ key, value }) => [String(key), value] as const),
    ],
    body: request['bodyType'] === 'GRAPHQL' ? JSON.stringify({ query: body ?? '' }) : body,
    username: textOf(fieldsOf(request['basicAuth'])['username']),
    isFollowing: !isFalse(request['followRedirects']),
    isVerifying: !isTrue(request['skipSSL']),
    ipFamily: textOf(familyOf(request)['ipFamily']),
  });
  const assertions = [{ text: status, source: 'status' }, ...assertionsOf(request, note)];
  return { input, assertions };
}

function withQuery(url: string, parameters: readonly unknown[]): string {
  const query = parameters
    .map(fieldsOf)
    .map(({ key, value }) => [key, value].map((part) => encodeURIComponent(String(part))).join('='))
    .join('&');
  if (query === '') return url;
  return `${url}${url.includes('?') ? '&' : '?'}${query}`;
}
