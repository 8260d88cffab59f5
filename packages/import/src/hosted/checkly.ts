/** Checkly: the response of `GET /v1/checks`. */
import { scriptProbe } from '../browser/playwright.ts';
import {
  isPushed,
  limitTimeout,
  settle,
  type Draft,
  type Imported,
  type Probed,
  type SourceText,
} from '../draft.ts';
import {
  notesAt,
  noteNewPingUrl,
  noteRecipients,
  skip,
  type Note,
  type AddNote,
} from '../notes.ts';
import { readFields } from '../read-fields.ts';
import {
  fieldsOf,
  given,
  isFalse,
  isTrue,
  numberOf,
  orNull,
  rowsOf,
  textOf,
  type Fields,
} from '../values.ts';
import { assertionsOf } from './checkly-assertions.ts';
import {
  groupOf,
  partsOf,
  settingsOf,
  type Group,
  type RequestParts,
  type Settings,
} from './checkly-group.ts';
import { CHECKLY } from './fields.ts';
import { httpInput } from './http.ts';
import { FETCH_ALL, itemsIn, pagesIn, type Page, type Service } from './read.ts';

const HINT = 'save the response of GET https://api.checklyhq.com/v1/checks?limit=100';

const PAGE_SIZE = 100;

export const CHECKLY_API: Service = {
  apiUrl: 'https://api.checklyhq.com',
  credentials: {
    CHECKLY_API_KEY: ['authorization', 'Bearer '],
    CHECKLY_ACCOUNT_ID: ['x-checkly-account', ''],
  },
  lists: [`/v1/checks?limit=${PAGE_SIZE}`, `/v1/check-groups?limit=${PAGE_SIZE}`],
  nextQuery: (answer, number) =>
    Array.isArray(answer) && answer.length >= PAGE_SIZE
      ? `limit=${PAGE_SIZE}&page=${number + 1}`
      : null,
};

const isGroup = (item: Fields): boolean => item['checkType'] === undefined;

const isSubscribed = (item: Fields): boolean =>
  rowsOf(item['alertChannelSubscriptions']).some(({ activated }) => !isFalse(activated));

/** `isComplete`: the files are known to be all pages. */
export function importCheckly(files: readonly SourceText[], isComplete = false): Imported {
  const pages = pagesIn(files, HINT);
  const notes = isComplete ? [] : missingPages(pages);
  noteRecipients(
    notesAt(notes, 'alert channels and settings of the account'),
    pages.some(({ items }) => items.some(isSubscribed)),
  );
  const groups = new Map(
    itemsIn(pages, isGroup).map(({ id, ...fields }) => {
      const note = notesAt(notes, `group ${String(id)} "${textOf(fields['name']) ?? ''}"`);
      return [textOf(id), readFields(fields, CHECKLY, note, (group) => groupOf(group, note))];
    }),
  );
  const drafts = itemsIn(pages, (item) => !isGroup(item)).flatMap(({ id, ...fields }) => {
    const where = `check ${textOf(id) ?? '?'} "${textOf(fields['name']) ?? ''}"`;
    const note = notesAt(notes, where);
    return readFields(fields, CHECKLY, note, (check) => {
      const group = groups.get(textOf(check['groupId']));
      if (group === undefined && textOf(check['groupId']) !== null) {
        note('groupId was left out, with the settings of its group: pass /v1/check-groups too');
      }
      return draftCheck(check, group ?? groupOf({}, note), where, note);
    });
  });
  return settle(drafts, notes, { judgesAnyStatus: true });
}

/** A response does not say whether more follow. The default size of a page is 10. */
function missingPages(pages: readonly Page[]): Note[] {
  const sizes = pages.filter(({ items }) => !items.some(isGroup)).map(({ items }) => items.length);
  const [size = 0] = sizes;
  if (![10, 25, 50, PAGE_SIZE].includes(size) || sizes.some((one) => one !== size)) return [];
  const where = `${CHECKLY_API.apiUrl}/v1/checks?limit=${size}&page=${sizes.length + 1}`;
  return [
    { where, what: `may have more checks, as each page is full: ${FETCH_ALL}`, lost: 'source' },
  ];
}

function draftCheck(check: Fields, group: Group, where: string, note: AddNote): Draft[] {
  const probe = probeOf(check, group, note);
  if ('why' in probe) return skip(probe.why, note);
  const own = settingsOf(check);
  const description = textOf(check['description'])?.slice(0, 200);
  const tags = [...group.tags, ...own.tags].map((tag): [string, string] => [tag.slice(0, 63), '']);
  const days = group.certificateDays ?? own.certificateDays;
  const input = {
    name: textOf(check['name']) ?? '',
    ...given({
      group: group.name,
      labels: { ...Object.fromEntries(tags), ...given({ description }) },
      enabled: own.isPaused || group.isPaused ? false : null,
      alerts: own.isMuted || group.isMuted ? [] : null,
      warnings: days === null ? null : { certificate: `${days}d` },
    }),
    ...(isPushed(probe) ? {} : timingOf(check, own, group, note)),
    ...probe.input,
  };
  return [{ ...probe, where, input }];
}

/** The settings of a group replace those of its checks. */
function timingOf(check: Fields, own: Settings, group: Settings, note: AddNote): Fields {
  // With frequency 0, the offset is the interval in seconds.
  const frequency = numberOf(check['frequency']) ?? 10;
  const interval = frequency === 0 ? (numberOf(check['frequencyOffset']) ?? 60) : frequency * 60;
  const timeout = (numberOf(check['maxResponseTime']) ?? 20_000) / 1_000;
  const degraded = numberOf(check['degradedResponseTime']);
  const { runs = 1, seconds = 0 } = group.escalation ?? own.escalation ?? {};
  const retrySeconds = group.retrySeconds ?? own.retrySeconds ?? 0;
  return {
    interval,
    timeout: limitTimeout(timeout, interval, note),
    ...given({ degradedAfter: degraded === null ? null : degraded / 1_000 }),
    confirm: {
      rounds: Math.min(20, Math.max(1, runs)),
      after: retrySeconds + seconds + (runs - 1) * interval,
    },
  };
}

const UNIT_SECONDS: Readonly<Record<string, number>> = {
  seconds: 1,
  minutes: 60,
  hours: 3_600,
  days: 86_400,
};

function probeOf(check: Fields, group: Group, note: AddNote): Probed {
  const request = fieldsOf(check['request']);
  const type = textOf(check['checkType']) ?? '';
  const shouldFail = isTrue(check['shouldFail']);
  if (shouldFail && type !== 'API' && type !== 'URL')
    return { why: 'it expects the check to fail' };
  switch (type) {
    case 'API':
    case 'URL': {
      const inherited = type === 'API' ? group.request : partsOf({}, note);
      return http(request, inherited, shouldFail ? 'status >= 400' : 'status < 400', note);
    }
    case 'BROWSER':
      return scriptProbe(
        textOf(check['script']) ?? '',
        note,
        textOf(fieldsOf(fieldsOf(check['playwrightConfig'])['use'])['baseURL']) ?? undefined,
      );
    case 'TCP': {
      const { hostname, port, data } = request;
      const script = [{ send: data }, { expect: '(?s).' }];
      const tcp = textOf(data) === null ? {} : { tcp: { script } };
      const input = {
        type: 'tcp',
        host: hostname,
        port: numberOf(port),
        ...tcp,
        ...familyOf(request),
      };
      return { input, assertions: assertionsOf(request, note) };
    }
    case 'DNS': {
      const { query, recordType, nameServer, port, protocol } = request;
      const server = textOf(nameServer);
      const dns = given({
        recordType,
        transport: protocol === 'TCP' ? 'tcp' : null,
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
    case 'SSL':
      return {
        input: certificate(fieldsOf(request['sslConfig'])),
        assertions: assertionsOf(request, note),
      };
    case 'HEARTBEAT':
      return heartbeat(fieldsOf(check['heartbeat']), note);
    default:
      return { why: `there is no check for ${type.toLowerCase() || 'it'}` };
  }
}

function certificate(config: Fields): Fields {
  const { hostname, port, serverName, skipChainValidation, alertDaysBeforeExpiry } = config;
  const verify = isTrue(skipChainValidation) ? false : null;
  const tls = given({ verify, serverName: textOf(serverName), ...familyOf(config) });
  const days = numberOf(alertDaysBeforeExpiry);
  const warnings = days === null ? null : { certificate: `${days}d` };
  return given({
    type: 'tls',
    host: hostname,
    port: numberOf(port) ?? 443,
    tls: orNull(tls),
    warnings,
  });
}

function heartbeat({ period, periodUnit, grace, graceUnit }: Fields, note: AddNote): Probed {
  noteNewPingUrl(note);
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

function http(request: Fields, inherited: RequestParts, status: string, note: AddNote): Probed {
  const own = partsOf(request, note);
  const url = own.url.replace(/\{\{\s*GROUP_BASE_URL\s*\}\}/, (whole) => inherited.url || whole);
  const contentType = CONTENT_TYPES[textOf(request['bodyType']) ?? ''];
  const body = textOf(request['body']);
  const query = [...inherited.query, ...own.query];
  const input = httpInput({
    url: withQuery(url, query),
    method: textOf(request['method']),
    headers: [
      ...(contentType === undefined || body === null
        ? []
        : [['content-type', contentType] as const]),
      ...inherited.headers,
      ...own.headers,
    ],
    body: request['bodyType'] === 'GRAPHQL' ? JSON.stringify({ query: body ?? '' }) : body,
    username: own.username ?? inherited.username,
    isFollowing: !isFalse(request['followRedirects']),
    isVerifying: !isTrue(request['skipSSL']),
    ipFamily: textOf(familyOf(request)['ipFamily']),
  });
  const assertions = [
    { text: status, source: 'status' },
    ...inherited.assertions,
    ...own.assertions,
  ];
  if (JSON.stringify([input, query, assertions]).includes('{{'))
    note('has variables, {{NAME}}: write their values');
  return { input, assertions };
}

function withQuery(url: string, parameters: RequestParts['query']): string {
  const query = parameters
    .map((pair) => pair.map((part) => encodeURIComponent(part)).join('='))
    .join('&');
  if (query === '') return url;
  return `${url}${url.includes('?') ? '&' : '?'}${query}`;
}
