/** Better Stack: the responses of `GET /api/v2/monitors`, `/api/v2/heartbeats` and `/api/v2/on-calls`. */
import { scriptProbe } from '../browser/playwright.ts';
import {
  limitTimeout,
  settle,
  type Draft,
  type Imported,
  type Probed,
  type SourceText,
} from '../draft.ts';
import {
  noteNewPingUrl,
  noteRecipients,
  notesAt,
  skip,
  type AddNote,
  type Note,
} from '../notes.ts';
import { containsInAnyCase, escaped } from '../quoted.ts';
import { readFields } from '../read-fields.ts';
import {
  at,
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
import { windowOf } from './better-stack-maintenance.ts';
import { isRotation, isSchedule, rotationsOf, SCHEDULES } from './better-stack-on-call.ts';
import { BETTER_STACK } from './fields.ts';
import { httpInput } from './http.ts';
import { FETCH_ALL, itemsIn, pagesIn, queryOf, type Page, type Service } from './read.ts';

const HINT = 'save the response of GET https://uptime.betterstack.com/api/v2/monitors';

export const BETTER_STACK_API: Service = {
  apiUrl: 'https://uptime.betterstack.com',
  credentials: { BETTERUPTIME_API_TOKEN: ['authorization', 'Bearer '] },
  lists: ['monitors', 'heartbeats', 'monitor-groups', 'heartbeat-groups'].map(
    (list) => `/api/v2/${list}`,
  ),
  optional: {
    list: SCHEDULES,
    detailsOf: (page) =>
      rowsOf(at(page, ['data'])).map(
        ({ id }) => `${SCHEDULES}/${encodeURIComponent(textOf(id) ?? '')}/rotation`,
      ),
  },
  nextQuery: (answer) => queryOf(at(answer, ['pagination', 'next'])),
};

const isGroup = (item: Fields): boolean => /_group$/.test(textOf(item['type']) ?? '');

export function importBetterStack(files: readonly SourceText[]): Imported {
  const rotationFiles = files.filter(isRotation);
  const lists = files.filter((file) => !rotationFiles.includes(file));
  const pages = lists.length === 0 && files.length > 0 ? [] : pagesIn(lists, HINT);
  const notes = missingPages(pages);
  const items = itemsIn(pages, (item) => !isGroup(item) && !isSchedule(item));
  noteRecipients(notesAt(notes, 'escalation policies'), items.some(namesRecipients));
  const groups = new Map(
    itemsIn(pages, isGroup).map(({ type, id, attributes }) => {
      const where = `${String(type)} ${String(id)}`;
      const read = ({ name, paused }: Fields): Fields => ({ name, paused });
      return [where, readFields(fieldsOf(attributes), BETTER_STACK, notesAt(notes, where), read)];
    }),
  );
  const drafts = items.flatMap((item) => {
    const type = textOf(item['type']) ?? 'monitor';
    const attributes = fieldsOf(item['attributes']);
    const where = `${type} ${textOf(item['id']) ?? '?'} "${nameOf(attributes)}"`;
    const note = notesAt(notes, where);
    return readFields(attributes, BETTER_STACK, note, (one): Draft[] => {
      const probe = type === 'heartbeat' ? heartbeat(one, note) : probed(one, note);
      if ('why' in probe) return skip(probe.why, note);
      const groupId = textOf(one[`${type}_group_id`]);
      const group = groups.get(`${type}_group ${groupId ?? ''}`);
      if (groupId !== null && group === undefined) {
        note(`${type}_group_id was left out: pass the response of /api/v2/${type}-groups too`);
      }
      const input = { name: nameOf(one), ...generalOf(one, group ?? {}), ...probe.input };
      return [{ ...probe, where, input, maintenance: windowOf(one, note) }];
    });
  });
  const rotations = rotationsOf(pages, rotationFiles, notes);
  return { ...settle(drafts, notes, { judgesAnyStatus: true }), rotations };
}

/** Follows each list's links, and notes the first page that was not passed. */
function missingPages(pages: readonly Page[]): Note[] {
  const linked = pages.map(({ answer }) => {
    const [first, prev, next] = ['first', 'prev', 'next'].map(
      (name) => textOf(at(answer, ['pagination', name])) ?? '',
    );
    const numberIn = (link = '') => Number(/[?&]page=(\d+)/.exec(link)?.[1] ?? NaN);
    const list = (first || next || prev || '').replace(/\?.*/, '');
    return { list, number: numberIn(prev) + 1 || numberIn(next) - 1 || 1, links: { prev, next } };
  });
  const has = (list: string, number: number) =>
    linked.some((page) => page.list === list && page.number === number);
  const links = linked.flatMap(({ list, number, links: { prev, next } }) => [
    ...(prev && !has(list, number - 1) ? [prev] : []),
    ...(next && !has(list, number + 1) ? [next] : []),
  ]);
  return links.map((where) => ({
    where,
    what: `is a page that is missing: ${FETCH_ALL}`,
    lost: 'source',
  }));
}

const nameOf = (one: Fields): string =>
  textOf(one['pronounceable_name'] ?? one['name']) ?? textOf(one['url']) ?? '';

const WAYS = ['call', 'sms', 'email', 'push'];

function namesRecipients({ attributes }: Fields): boolean {
  const one = fieldsOf(attributes);
  return textOf(one['policy_id']) !== null || WAYS.some((way) => isTrue(one[way]));
}

function generalOf(one: Fields, group: Fields): Fields {
  const ways = WAYS.filter((way) => !isFalse(one[way]));
  const isMuted = textOf(one['policy_id']) === null && ways.length === 0;
  return given({
    group: textOf(group['name']),
    enabled: isTrue(one['paused']) || isTrue(group['paused']) ? false : null,
    alerts: isMuted ? [] : null,
  });
}

function heartbeat(one: Fields, note: AddNote): Probed {
  noteNewPingUrl(note);
  const times = given({ period: numberOf(one['period']), grace: numberOf(one['grace']) });
  return { input: { type: 'heartbeat', heartbeat: times } };
}

const ALL_REGIONS = 4;

function probed(one: Fields, note: AddNote): Probed {
  const probe = probeOf(one, note);
  if ('why' in probe) return probe;
  const regions = listOf(one['regions']).map(String);
  if (regions.length > 0 && regions.length < ALL_REGIONS) {
    note(`regions (${regions.join(', ')}) were left out: name your own \`regions\``);
  }
  const warnings = given({
    certificate: expiryLimit(one['ssl_expiration']),
    domain: expiryLimit(one['domain_expiration']),
  });
  const own = given({ ipFamily: textOf(one['ip_version']), warnings: orNull(warnings) });
  return { ...probe, input: { ...timingOf(one, note), ...own, ...probe.input } };
}

/** -1 turns the alert off. */
function expiryLimit(value: unknown): string | null {
  const days = numberOf(value);
  if (days === null) return null;
  return days > 0 ? `${days}d` : 'off';
}

function timingOf(monitor: Fields, note: AddNote): Fields {
  const interval = numberOf(monitor['check_frequency']) ?? 180;
  const recovery = numberOf(monitor['recovery_period']) ?? 0;
  return {
    interval,
    timeout: limitTimeout(readTimeout(monitor), interval, note),
    confirm: { after: numberOf(monitor['confirmation_period']) ?? 0 },
    recover: { rounds: Math.min(20, 1 + Math.ceil(recovery / interval)) },
  };
}

const IN_MILLISECONDS = /^(?:ping|tcp|udp|smtp|pop|imap|dns)$/;

function readTimeout(monitor: Fields): number {
  const written = numberOf(monitor['request_timeout']) ?? 30;
  // No choice in milliseconds is below 500.
  const isMillis = IN_MILLISECONDS.test(textOf(monitor['monitor_type']) ?? '') && written >= 500;
  return isMillis ? written / 1_000 : written;
}

function probeOf(monitor: Fields, note: AddNote): Probed {
  const type = textOf(monitor['monitor_type']) ?? 'status';
  const address = textOf(monitor['url']) ?? '';
  switch (type) {
    case 'status':
      return http(monitor, 'status in 2xx');
    case 'expected_status_code':
      return http(monitor, `status in ${listOf(monitor['expected_status_codes']).join(', ')}`);
    case 'keyword':
    case 'keyword_absence': {
      const keyword = textOf(monitor['required_keyword']) ?? '';
      note(
        'matches its keyword in any case: to match the case too, write `body contains`',
        'remark',
      );
      return http(monitor, 'status < 600', containsInAnyCase(keyword, type === 'keyword'));
    }
    case 'playwright':
      return scriptProbe(textOf(monitor['playwright_script']) ?? '', note);
    case 'ping':
      return { input: { type: 'icmp', host: address } };
    case 'tcp':
    case 'smtp':
    case 'pop':
    case 'imap':
      return port(type, address, monitor, note);
    case 'udp': {
      const keyword = textOf(monitor['required_keyword']);
      const udp = given({
        send: textOf(monitor['request_body']),
        expect: keyword && `(?i)${escaped(keyword)}`,
      });
      return { input: { type: 'udp', host: address, port: firstPort(monitor, note), udp } };
    }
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
function firstPort(monitor: Fields, note: AddNote): number | null {
  const [first = '', ...others] = (textOf(monitor['port']) ?? '').split(',');
  if (others.length > 0) {
    note(`checks port ${first} only: write another monitor for ${others.join(', ')}`, 'assertion');
  }
  return numberOf(first.trim());
}

function port(type: string, host: string, monitor: Fields, note: AddNote): Probed {
  const number = firstPort(monitor, note);
  if (type === 'smtp') {
    const smtp = SECURE.has(number) ? { security: 'implicit' } : null;
    return { input: given({ type, host, port: number, smtp }) };
  }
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
