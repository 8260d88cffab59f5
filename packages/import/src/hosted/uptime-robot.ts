/** UptimeRobot: the response of `GET /v3/monitors`, or of `getMonitors` (API v2). */
import { login } from '../credentials.ts';
import {
  NEW_PING_URL,
  intervalOf,
  settle,
  skip,
  type Draft,
  type DraftAssertion,
  type Imported,
  type Note,
  type Probed,
  type AddNote,
  type SourceText,
} from '../draft.ts';
import { escaped, quoted } from '../quoted.ts';
import {
  at,
  fieldsOf,
  given,
  inSnakeCase,
  isFalse,
  isTrue,
  listOf,
  noteNonNumbers,
  numberOf,
  textOf,
  type Fields,
} from '../values.ts';
import { httpInput } from './http.ts';
import { itemsIn } from './read.ts';

const HINT = 'save the response of GET https://api.uptimerobot.com/v3/monitors';
const TYPES = ['', 'HTTP', 'KEYWORD', 'PING', 'PORT', 'HEARTBEAT'];
const METHODS = ['', 'HEAD', 'GET', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS'];
/** Well-known ports by `sub_type`. */
const PORTS: Readonly<Record<string, number>> = { 1: 80, 2: 443, 3: 21, 4: 25, 5: 110, 6: 143 };

export function importUptimeRobot(files: readonly SourceText[]): Imported {
  const notes: Note[] = [
    { where: 'alert contacts', what: 'are not in the file: write `notifications`' },
  ];
  const drafts = itemsIn(files, ['monitors', 'data'], HINT).flatMap((written): Draft[] => {
    // Version 2 uses snake case, version 3 camel case.
    const monitor = inSnakeCase(written);
    const name = textOf(monitor['friendly_name']) ?? textOf(monitor['url']) ?? '';
    const where = `monitor ${textOf(monitor['id']) ?? '?'} "${name}"`;
    const note: AddNote = (what) => notes.push({ where, what });
    noteNonNumbers(monitor, ['interval', 'timeout', 'grace_period'], note);
    const probe = probeOf(monitor, note);
    if ('why' in probe) return skip(probe.why, note);
    const windows = listOf(monitor['maintenance_windows'] ?? monitor['mwindows']);
    if (windows.length > 0) note('its maintenance windows were left out: write `maintenance`');
    const isPaused = numberOf(monitor['status']) === 0 || monitor['status'] === 'PAUSED';
    const isHeartbeat = probe.input['type'] === 'heartbeat';
    const input = {
      name,
      ...given({ enabled: isPaused ? false : null }),
      ...(isHeartbeat ? {} : timingOf(monitor)),
      ...probe.input,
    };
    return [{ ...probe, where, input }];
  });
  return settle(drafts, notes);
}

function timingOf(monitor: Fields): Fields {
  const seconds = numberOf(monitor['interval']) ?? 300;
  const timeout = Math.min(numberOf(monitor['timeout']) || 30, seconds);
  return { interval: intervalOf(seconds), timeout: `${timeout}s` };
}

function probeOf(monitor: Fields, note: AddNote): Probed {
  const type = TYPES[numberOf(monitor['type']) ?? -1] ?? textOf(monitor['type']) ?? '';
  const url = textOf(monitor['url']) ?? '';
  switch (type) {
    case 'HTTP':
      return http(monitor, [], note);
    case 'KEYWORD':
      return http(monitor, keywordOf(monitor), note);
    case 'PING':
      return { input: { type: 'icmp', host: url } };
    case 'PORT': {
      const port = numberOf(monitor['port']) || PORTS[textOf(monitor['sub_type']) ?? ''];
      return { input: { type: 'tcp', host: url, port } };
    }
    case 'HEARTBEAT': {
      note(NEW_PING_URL);
      const period = numberOf(monitor['interval']) ?? 300;
      const heartbeat = { period, ...given({ grace: numberOf(monitor['grace_period']) }) };
      return { input: { type: 'heartbeat', heartbeat } };
    }
    case 'DNS':
      return dns(url, monitor, note);
    default:
      return { why: `there is no check for ${type.toLowerCase()}` };
  }
}

function http(monitor: Fields, assertions: readonly DraftAssertion[], note: AddNote): Probed {
  const method = monitor['http_method_type'] ?? METHODS[numberOf(monitor['http_method']) ?? 0];
  const body = monitor['post_value_data'] ?? monitor['post_value'];
  if (body !== undefined && body !== null && body !== '') {
    note('its request body was left out: write `http.body`');
  }
  const input = httpInput({
    url: textOf(monitor['url']) ?? '',
    method: textOf(method),
    headers: Object.entries(fieldsOf(monitor['custom_http_headers'])),
    auth: authOf(monitor),
    isFollowing: !isFalse(monitor['follow_redirections']),
    isVerifying:
      !isFalse(monitor['check_sslerrors']) && !isTrue(at(monitor, ['ssl', 'ignore_errors'])),
  });
  return { input, assertions: [...statusOf(monitor), ...assertions] };
}

function authOf(monitor: Fields): Fields | null {
  const username = textOf(monitor['http_username']);
  const type = monitor['auth_type'] ?? monitor['http_auth_type'];
  if (type === 'BEARER') return { bearer: { secretRef: 'http.auth.token' } };
  if (username === null || type === 'NONE') return null;
  return { [type === 'DIGEST' || type === 2 ? 'digest' : 'basic']: login(username) };
}

/** `["2xx", "3xx"]`, or `404:1_500:0`, where 1 accepts a status and 0 rejects it. */
function statusOf(monitor: Fields): DraftAssertion[] {
  const codes = listOf(monitor['success_http_response_codes']).map(String);
  const custom = (textOf(monitor['custom_http_statuses']) ?? '')
    .split('_')
    .map((one) => one.split(':'));
  const withFlag = (flag: string) =>
    custom.filter(([, good]) => good === flag).map(([code = '']) => code);
  const good = codes.length === 0 ? ['2xx', '3xx', ...withFlag('1')] : codes;
  const texts = [`status in ${good.join(', ')}`];
  if (withFlag('0').length > 0) texts.push(`status not in ${withFlag('0').join(', ')}`);
  return texts.map((text) => ({ text, source: text }));
}

/** Type 1 alerts if the keyword is present, type 2 if it is absent. */
function keywordOf(monitor: Fields): DraftAssertion[] {
  const keyword = textOf(monitor['keyword_value']) ?? '';
  const kind = monitor['keyword_type'];
  const not = numberOf(kind) === 1 || kind === 'ALERT_EXISTS' ? 'not ' : '';
  const isAnyCase = numberOf(monitor['keyword_case_type']) === 1;
  const text = isAnyCase
    ? `body ${not}matches ${quoted(`(?i)${escaped(keyword)}`)}`
    : `body ${not}contains ${quoted(keyword)}`;
  return [{ text, source: `keyword ${keyword}` }];
}

/** Asserts the expected records of the first record type. */
function dns(host: string, monitor: Fields, note: AddNote): Probed {
  const records = Object.entries(fieldsOf(at(monitor, ['config', 'dnsRecords']))).filter(
    ([, values]) => listOf(values).length > 0,
  );
  const [[recordType, values] = ['A', []], ...others] = records;
  if (others.length > 0) {
    note(
      `asks for ${recordType} only: write another monitor for ${others.map(([type]) => type).join(', ')}`,
    );
  }
  const assertions = listOf(values).map((value) => {
    const source = `${recordType} ${String(value)}`;
    return { text: `dns.answers contains ${quoted(String(value))}`, source };
  });
  const name = host.replace(/^https?:\/\//i, '').replace(/[/:].*$/, '');
  return { input: { type: 'dns', host: name, dns: { recordType } }, assertions };
}
