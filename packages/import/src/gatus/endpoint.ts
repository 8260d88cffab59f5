/** Converts a Gatus endpoint to a draft. Follows config/endpoint/endpoint.go. */
import { formatDuration } from '@trustmonitor/protocol';
import { oauth2Extra } from '../credentials.ts';
import {
  ACCEPT_ANY,
  expectDown,
  limitTimeout,
  type Draft,
  type DraftAssertion,
  type Extra,
} from '../draft.ts';
import { skip, type AddNote } from '../notes.ts';
import { layered } from '../read-fields.ts';
import { hasReference, numberOrReference, secretIfReference } from '../references.ts';
import { goDuration } from '../duration.ts';
import {
  at,
  fieldsOf,
  given,
  isFalse,
  isTrue,
  listOf,
  orNull,
  textOf,
  type Fields,
} from '../values.ts';
import type { Alerting } from './alerting.ts';
import { translateCondition, type ResponseKind } from './conditions.ts';
import { windowsOf } from './maintenance.ts';
import { holdsInSilence } from './silence.ts';

/** The type, target and type-specific block, or why they cannot be imported. */
type Probe = (Fields & { readonly responseKind: ResponseKind }) | { readonly why: string };

export function draftEndpoint(
  endpoint: Fields,
  where: string,
  note: AddNote,
  alerting: Alerting,
): Draft[] {
  const fields = layered({ body: bodyOf(endpoint, note) }, endpoint);
  const probe = probeOf(fields);
  if ('why' in probe) return skip(String(probe['why']), note);
  const { responseKind, ...target } = probe;
  const { assertions, extras } = assertionsOf(fields, target, responseKind, note);
  const intervalMs = Math.max(1_000, durationAt(fields, ['interval'], 60_000, note));
  const ownMs = durationAt(fields, ['client', 'timeout'], 10_000, note);
  const timeoutMs = Math.round(1_000 * limitTimeout(ownMs / 1_000, intervalMs / 1_000, note));
  const input = {
    ...generalOf(fields, intervalMs, timeoutMs),
    ...alerting.settingsOf(fields, intervalMs, note),
    ...target,
  };
  const maintenance = windowsOf(fields, note);
  const client = [...proxyOf(fields), ...(responseKind === 'http' ? oauth2Of(fields) : [])];
  return [{ where, input, assertions, extras: [...client, ...extras], maintenance }];
}

/** The value may be a variable. */
function durationAt(
  fields: Fields,
  path: readonly string[],
  defaultMs: number,
  note: AddNote,
): number {
  const text = textOf(at(fields, path));
  const ms = goDuration(text ?? '');
  if (text !== null && ms === null) {
    note(`${path.join('.')} ${text} is not a duration: using ${formatDuration(defaultMs)}`);
  }
  return ms === null || ms === 0 ? defaultMs : ms;
}

const EXPECT_DOWN = expectDown('it expects no response, which this check type does not support');

function proxyOf(fields: Fields): Extra[] {
  const proxy = at(fields, ['client', 'proxy-url']);
  if (proxy === undefined) return [];
  const otherwise = 'client.proxy-url was left out: run an agent where the target can be reached';
  return [{ set: { http: { proxy } }, otherwise }];
}

/** Gatus asks for the token with the endpoint's own client. */
function oauth2Of(fields: Fields): Extra[] {
  if (at(fields, ['client', 'oauth2']) === undefined) return [];
  const own = fieldsOf(at(fields, ['client', 'oauth2']));
  const client = {
    tokenUrl: own['token-url'],
    clientId: own['client-id'],
    clientSecret: secretIfReference(textOf(own['client-secret'])),
    scopes: own['scopes'],
  };
  return [oauth2Extra({ ...client, tls: tlsOf(fields) })];
}

/** Placeholders in the body that is sent (`getParsedBody`). */
function bodyOf(fields: Fields, note: AddNote): string | null {
  const body = textOf(fields['body']);
  if (body === null) return null;
  if (body.includes('[LOCAL_ADDRESS]')) note('[LOCAL_ADDRESS] in its body stays as it is');
  if (/\[RANDOM_STRING_\d+\]/.test(body)) {
    note('[RANDOM_STRING_N] in its body was replaced with a fixed string');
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
      timeout: timeoutMs === 10_000 ? null : formatDuration(timeoutMs),
    }),
  };
}

function probeOf(fields: Fields): Probe {
  const url = textOf(fields['url']) ?? '';
  if (fields['dns'] !== undefined) return dnsOf(url, fieldsOf(fields['dns']));
  const scheme = /^([a-z]+):\/\//.exec(url)?.[1] ?? 'http';
  switch (scheme) {
    case 'sctp':
      return { why: 'there is no check of SCTP' };
    case 'http':
    case 'https':
      return { responseKind: 'http', url, ...given({ http: orNull(httpOf(fields)) }) };
    case 'ws':
    case 'wss':
      return { responseKind: 'content', type: 'websocket', url, websocket: websocketOf(fields) };
    case 'icmp':
      return { responseKind: 'connection', ...icmpOf(url, fields) };
    default:
      return socketOf(scheme, url, fields);
  }
}

function dnsOf(url: string, dns: Fields): Probe {
  const recordType = textOf(dns['query-type']) ?? 'A';
  const host = textOf(dns['query-name'])?.replace(/\.$/, '') ?? '';
  const block = given({ server: url.replace(/:53$/, ''), recordType });
  return { responseKind: 'dns', type: 'dns', host, dns: block };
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
  // Gatus needs a port, except for SSH. So a variable that stands alone holds it too.
  const portOr = (usual: number) =>
    given({ port: port ?? (scheme !== 'ssh' && hasReference(host) ? null : usual) });
  const tls = tlsOf(fields);
  const body = textOf(fields['body']);
  // Any reply to the sent text is accepted.
  const script = body === null ? null : [{ send: body }, { expect: '(?s).' }];
  switch (scheme) {
    case 'tcp':
      return {
        ...responseTo(body),
        type: 'tcp',
        host,
        ...given({ port, tcp: script && { script } }),
      };
    case 'udp': {
      // Without a body, Gatus sends nothing and is always connected.
      const udp = body === null ? { reply: 'optional' } : { send: body };
      return { ...responseTo(body), type: 'udp', host, ...given({ port }), udp };
    }
    case 'ssh': {
      const greeting = [{ expect: '(?s).' }];
      const responseKind = fields['ssh'] === undefined ? 'connection' : 'command';
      return { responseKind, type: 'tcp', host, ...portOr(22), tcp: { script: greeting } };
    }
    case 'tls': {
      if (script === null)
        return { ...responseTo(null), type: 'tls', host, ...given({ port, tls }) };
      const tcp = { implicitTls: true, script, ...given({ tls }) };
      return { ...responseTo(body), type: 'tcp', host, ...portOr(443), tcp };
    }
    case 'starttls': {
      const smtp = { security: 'starttls', ...given({ tls }) };
      return { ...responseTo(null), type: 'smtp', host, ...given({ port }), smtp };
    }
    case 'grpc':
      return { responseKind: 'health', type: 'grpc', host, ...portOr(80), grpc: { tls: false } };
    case 'grpcs': {
      const grpc = tls === null ? null : { tls };
      return { responseKind: 'health', type: 'grpc', host, ...given({ port, grpc }) };
    }
    default:
      return { why: `there is no check for ${scheme}://` };
  }
}

const responseTo = (body: string | null): { responseKind: ResponseKind } => ({
  responseKind: body === null ? 'connection' : 'content',
});

function addressOf(url: string): { host: string; port: number | string | null } {
  const match = /^[a-z]+:\/\/(?:\[([^\]]+)\]|([^:/?#]+))(?::(\d+|\$\{\w+\}))?/.exec(url);
  return { host: match?.[1] ?? match?.[2] ?? '', port: numberOrReference(match?.[3]) };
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
    headers: headersOf(fields, {
      ...ACCEPT_ANY,
      ...(isGraphql ? { 'content-type': 'application/json' } : {}),
    }),
    body: isGraphql ? JSON.stringify({ query: body ?? '' }) : body,
    followRedirects: isFollowing ? null : false,
    // Gatus follows any number of redirects.
    maxRedirects: isFollowing ? 20 : null,
    tls: tlsOf(fields),
  });
}

/** Names are case-insensitive, and the endpoint's headers override the defaults. */
function headersOf(fields: Fields, usual: Fields): Fields | null {
  const own = Object.entries(fieldsOf(fields['headers'])).map(
    ([name, value]) => [name.toLowerCase(), secretIfReference(textOf(value))] as const,
  );
  return orNull(given({ ...usual, ...Object.fromEntries(own) }));
}

/** Gatus always sends a message and waits for one. */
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
  responseKind: ResponseKind,
  note: AddNote,
): { assertions: DraftAssertion[]; extras: Extra[] } {
  const sources = listOf(fields['conditions']).map(String);
  const silent: string[] = [];
  const extras: Extra[] = [];
  const recordType = textOf(at(target, ['dns', 'recordType'])) ?? 'A';
  const assertions = sources.flatMap((source): DraftAssertion[] => {
    const translated = translateCondition(source, responseKind, recordType);
    if ('why' in translated) {
      note(`"${source}" was left out: ${translated.why}`, 'assertion');
      return [];
    }
    if ('domainDays' in translated) {
      const otherwise = `"${source}" was left out: write \`warnings.domain\``;
      note(`"${source}" warns, and opens no incident`, 'remark');
      extras.push({
        set: { warnings: { domain: `${Math.min(365, translated.domainDays)}d` } },
        otherwise,
      });
      return [];
    }
    if (translated.but !== undefined) note(`"${source}" is not quite the same: ${translated.but}`);
    if (translated.isDown === true) silent.push(source);
    return translated.texts.map((text) => ({ text, source }));
  });
  if (silent.length > 0) return { assertions: [], extras: [...extras, EXPECT_DOWN] };
  if (sources.every(holdsInSilence)) {
    note(
      'may be up in Gatus while nothing answers, as its conditions hold then too; here it is down',
    );
  }
  if (responseKind === 'health' && !sources.some((source) => source.includes('[BODY]'))) {
    note('is up here only while the service says SERVING; in Gatus any answer is enough');
  }
  if (at(target, ['udp', 'reply']) !== undefined) {
    note('sends an empty datagram, and is down only if the port is closed; Gatus sends nothing');
  }
  if (responseKind === 'command') note('does not log in: it is up when the SSH server greets');
  return {
    assertions: [...implicitAssertions(assertions, responseKind), ...assertions],
    extras,
  };
}

/** Without a condition on them, Gatus accepts any status and NXDOMAIN. */
function implicitAssertions(
  assertions: readonly DraftAssertion[],
  responseKind: ResponseKind,
): DraftAssertion[] {
  const asks = (subject: string) => assertions.some(({ text }) => text.startsWith(subject));
  if (responseKind === 'http' && !asks('status '))
    return [{ text: 'status <= 999', source: 'any status' }];
  if (responseKind !== 'dns' || asks('dns.')) return [];
  return [{ text: 'dns.rcode != NONE', source: 'any answer' }];
}
