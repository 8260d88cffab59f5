/** One endpoint of Gatus -> the draft of a monitor, as config/endpoint/endpoint.go calls it. */
import { formatDuration } from '@trustmonitor/protocol';
import {
  skip,
  type Draft,
  type DraftAssertion,
  type Extra,
  type Note,
  type Say,
} from '../draft.ts';
import { goDuration } from '../duration.ts';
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
import type { AlertingOf } from './alerting.ts';
import { translateCondition, type Answering } from './conditions.ts';
import { windowOf } from './maintenance.ts';
import { holdsInSilence } from './silence.ts';

/** The type, target and type-specific block, or why they cannot be imported. */
type Probe = (Fields & { readonly answering: Answering }) | { readonly why: string };

/** Settings of the client that no monitor has. */
const CLIENT_SETTINGS: Readonly<Record<string, string>> = {
  'dns-resolver': 'agents use the resolver of their machine',
  oauth2: 'fetch no tokens; give a token as `http.auth.bearer`',
  'identity-aware-proxy': 'fetch no tokens; give a token as `http.auth.bearer`',
  tls: 'write the certificate and the key at `http.tls.client`',
  tunnel: 'run an agent inside the network instead',
  'store-cookies': 'cookies last for one check, and not from one to the next',
};

export function draftEndpoint(
  endpoint: Fields,
  where: string,
  notes: Note[],
  { settingsOf }: AlertingOf,
): Draft[] {
  const note: Say = (what) => notes.push({ where, what });
  const fields: Fields = { ...endpoint, body: bodyOf(endpoint, note) };
  const probe = probeOf(fields);
  if ('why' in probe) return skip(String(probe['why']), note);
  for (const [setting, instead] of Object.entries(CLIENT_SETTINGS)) {
    if (at(fields, ['client', setting]) !== undefined)
      note(`client.${setting} was left out: ${instead}`);
  }
  const { answering, ...target } = probe;
  const { assertions, isDown } = assertionsOf(fields, target, answering, note);
  const intervalMs = Math.max(1_000, durationAt(fields, ['interval'], 60_000, note));
  const timeoutMs = durationAt(fields, ['client', 'timeout'], 10_000, note);
  const input = {
    ...generalOf(fields, intervalMs, timeoutMs),
    ...settingsOf(fields, intervalMs, note),
    ...target,
  };
  const maintenance = rowsOf(fields['maintenance-windows']).flatMap<Fields>(
    (one) => windowOf(one, note) ?? [],
  );
  const extras = [...proxyOf(fields), ...(isDown ? [EXPECT_DOWN] : [])];
  return [{ where, input, assertions, extras, maintenance }];
}

/** The value may be a variable. */
function durationAt(fields: Fields, path: readonly string[], usualMs: number, note: Say): number {
  const text = textOf(at(fields, path));
  const ms = goDuration(text ?? '');
  if (text !== null && ms === null) {
    note(`${path.join('.')} ${text} is no duration: it became ${formatDuration(usualMs)}`);
  }
  return ms === null || ms === 0 ? usualMs : ms;
}

const EXPECT_DOWN: Extra = {
  set: { expect: 'down' },
  otherwise: 'it is up while nothing answers, and there is no such monitor',
  isNeeded: true,
};

function proxyOf(fields: Fields): Extra[] {
  const proxy = at(fields, ['client', 'proxy-url']);
  if (proxy === undefined) return [];
  const otherwise = 'client.proxy-url was left out: run an agent where the target can be reached';
  return [{ set: { http: { proxy } }, otherwise }];
}

/** Placeholders in the body that is sent (`getParsedBody`). */
function bodyOf(fields: Fields, note: Say): string | null {
  const body = textOf(fields['body']);
  if (body === null) return null;
  if (body.includes('[LOCAL_ADDRESS]')) note('[LOCAL_ADDRESS] in its body stays as it is');
  if (/\[RANDOM_STRING_\d+\]/.test(body)) {
    note('[RANDOM_STRING_N] in its body became one text that stays the same');
  }
  return body
    .replaceAll('[ENDPOINT_NAME]', textOf(fields['name']) ?? '')
    .replaceAll('[ENDPOINT_GROUP]', textOf(fields['group']) ?? '')
    .replaceAll('[ENDPOINT_URL]', textOf(fields['url']) ?? '')
    .replace(/\[RANDOM_STRING_(\d+)\]/g, (_, count: string) =>
      'x'.repeat(Math.min(8_192, Number(count))),
    );
}

function generalOf(fields: Fields, intervalMs: number, timeoutMs: number) {
  const labels = Object.entries(fieldsOf(fields['extra-labels']));
  return {
    name: textOf(fields['name']) ?? textOf(fields['url']) ?? '',
    ...given({
      group: textOf(fields['group']),
      labels: orNull(given(Object.fromEntries(labels.map(([key, value]) => [key, textOf(value)])))),
      enabled: isFalse(fields['enabled']) ? false : null,
      interval: formatDuration(intervalMs),
      timeout: timeoutMs === 10_000 ? null : formatDuration(Math.min(timeoutMs, intervalMs)),
    }),
  };
}

function probeOf(fields: Fields): Probe {
  const url = textOf(fields['url']) ?? '';
  if (fields['dns'] !== undefined) return dnsOf(url, fieldsOf(fields['dns']));
  const scheme = /^([a-z]+):\/\//.exec(url)?.[1] ?? 'http';
  switch (scheme) {
    case 'udp':
    case 'sctp':
      return { why: `there is no check of ${scheme.toUpperCase()}` };
    case 'http':
    case 'https':
      return { answering: 'http', url, ...given({ http: orNull(httpOf(fields)) }) };
    case 'ws':
    case 'wss':
      return { answering: 'content', type: 'websocket', url, websocket: websocketOf(fields) };
    case 'icmp':
      return { answering: 'connection', ...icmpOf(url, fields) };
    default:
      return socketOf(scheme, url, fields);
  }
}

function dnsOf(url: string, dns: Fields): Probe {
  const recordType = textOf(dns['query-type']) ?? 'A';
  const host = textOf(dns['query-name'])?.replace(/\.$/, '') ?? '';
  const block = given({ server: url.replace(/:53$/, ''), recordType });
  return { answering: 'dns', type: 'dns', host, dns: block };
}

/** One echo request. */
function icmpOf(url: string, fields: Fields): Fields {
  const network = at(fields, ['client', 'network']);
  const ipFamily = network === 'ip4' ? 'ipv4' : network === 'ip6' ? 'ipv6' : null;
  const icmp = given({ count: 1, ipFamily });
  return { type: 'icmp', host: url.slice('icmp://'.length), icmp };
}

function socketOf(scheme: string, url: string, fields: Fields): Probe {
  const { host, port } = addressOf(url);
  const tls = tlsOf(fields);
  const body = textOf(fields['body']);
  // Any reply to the sent text is accepted.
  const script = body === null ? null : [{ send: body }, { expect: '(?s).' }];
  switch (scheme) {
    case 'tcp':
      return { ...said(body), type: 'tcp', host, port, ...given({ tcp: script && { script } }) };
    case 'ssh': {
      const greeting = [{ expect: '(?s).' }];
      const answering = fields['ssh'] === undefined ? 'connection' : 'command';
      return { answering, type: 'tcp', host, port: port ?? 22, tcp: { script: greeting } };
    }
    case 'tls': {
      if (script === null) return { ...said(null), type: 'tls', host, ...given({ port, tls }) };
      const tcp = { implicitTls: true, script, ...given({ tls }) };
      return { ...said(body), type: 'tcp', host, port: port ?? 443, tcp };
    }
    case 'starttls': {
      const smtp = { security: 'starttls', ...given({ tls }) };
      return { ...said(null), type: 'smtp', host, ...given({ port }), smtp };
    }
    case 'grpc':
      return { answering: 'health', type: 'grpc', host, port: port ?? 80, grpc: { tls: false } };
    case 'grpcs': {
      const grpc = tls === null ? null : { tls };
      return { answering: 'health', type: 'grpc', host, ...given({ port, grpc }) };
    }
    default:
      return { why: `there is no check for ${scheme}://` };
  }
}

const said = (body: string | null): { answering: Answering } => ({
  answering: body === null ? 'connection' : 'content',
});

function addressOf(url: string): { host: string; port: number | null } {
  const match = /^[a-z]+:\/\/(?:\[([^\]]+)\]|([^:/?#]+))(?::(\d+))?/.exec(url);
  return { host: match?.[1] ?? match?.[2] ?? '', port: numberOf(match?.[3]) };
}

function tlsOf(fields: Fields): Fields | null {
  return isTrue(at(fields, ['client', 'insecure'])) ? { verify: false } : null;
}

function httpOf(fields: Fields): Fields {
  const isGraphql = isTrue(fields['graphql']);
  const isFollowing = !isTrue(at(fields, ['client', 'ignore-redirect']));
  const body = textOf(fields['body']);
  const method = textOf(fields['method']);
  return given({
    method: method === null || method === 'GET' ? null : method.toUpperCase(),
    headers: headersOf(fields, isGraphql ? { 'content-type': 'application/json' } : {}),
    body: isGraphql ? JSON.stringify({ query: body ?? '' }) : body,
    followRedirects: isFollowing ? null : false,
    // It follows any number of them.
    maxRedirects: isFollowing ? 20 : null,
    tls: tlsOf(fields),
  });
}

/** Header names in any case; what they set wins over what is usual. */
function headersOf(fields: Fields, usual: Fields): Fields | null {
  const own = Object.entries(fieldsOf(fields['headers'])).map(
    ([name, value]) => [name.toLowerCase(), textOf(value)] as const,
  );
  return orNull(given({ ...usual, ...Object.fromEntries(own) }));
}

/** A message is always sent, and one is always waited for. */
function websocketOf(fields: Fields): Fields {
  return given({
    headers: headersOf(fields, {}),
    send: textOf(fields['body']) ?? '',
    expect: '(?s).*',
    tls: tlsOf(fields),
  });
}

function assertionsOf(
  fields: Fields,
  target: Fields,
  answering: Answering,
  note: Say,
): { assertions: DraftAssertion[]; isDown: boolean } {
  const sources = listOf(fields['conditions']).map(String);
  const silent: string[] = [];
  const recordType = textOf(at(target, ['dns', 'recordType'])) ?? 'A';
  const assertions = sources.flatMap((source): DraftAssertion[] => {
    const translated = translateCondition(source, answering, recordType);
    if ('why' in translated) {
      note(`"${source}" was left out: ${translated.why}`);
      return [];
    }
    if (translated.but !== undefined) note(`"${source}" is not quite the same: ${translated.but}`);
    if (translated.isDown === true) silent.push(source);
    return translated.texts.map((text) => ({ text, source }));
  });
  if (silent.length > 0) return { assertions: [], isDown: true };
  if (sources.every(holdsInSilence)) {
    note(
      'may be up in Gatus while nothing answers, as its conditions hold then too; here it is down',
    );
  }
  if (answering === 'health' && !sources.some((source) => source.includes('[BODY]'))) {
    note('is up here only while the service says SERVING; in Gatus any answer is enough');
  }
  if (answering === 'command') note('does not log in: it is up when the SSH server greets');
  return { assertions: [...usualOf(assertions, answering), ...assertions], isDown: false };
}

/** Without a condition about it they take any status, and a name that does not exist. */
function usualOf(assertions: readonly DraftAssertion[], answering: Answering): DraftAssertion[] {
  const asks = (subject: string) => assertions.some(({ text }) => text.startsWith(subject));
  if (answering === 'http' && !asks('status '))
    return [{ text: 'status < 600', source: 'any status' }];
  if (answering !== 'dns' || asks('dns.')) return [];
  return [{ text: 'dns.rcode != NONE', source: 'any answer' }];
}
