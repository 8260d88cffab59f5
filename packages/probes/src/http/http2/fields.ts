/** The fields of a request and of a response in HTTP/2. A head is refused where Chromium refuses it. */
import { lengthOf, type WireRequest } from '../exchange.ts';
import {
  collectHeaders,
  CONTROL,
  FIELD_NAME,
  quoted,
  type ResponseHead,
  type Warn,
} from '../response-head.ts';
import { malformed } from './failure.ts';
import type { Field } from './hpack.ts';

/** They exist only in HTTP/1 (RFC 9113 section 8.2.2). */
export const CONNECTION_HEADERS: ReadonlySet<string> = new Set([
  'connection',
  'keep-alive',
  'proxy-connection',
  'transfer-encoding',
  'upgrade',
]);

export function listRequestFields(request: WireRequest): Field[] {
  const { method, url, headers } = request;
  const fields: Field[] = [
    [':method', method],
    [':authority', headers.get('host') ?? url.host],
    [':scheme', url.protocol.slice(0, -1)],
    [':path', url.pathname + url.search],
  ];
  for (const [name, value] of headers) {
    const isAllowed = name === 'te' ? value === 'trailers' : !CONNECTION_HEADERS.has(name);
    if (isAllowed && name !== 'host') fields.push([name, value.trim()]);
  }
  const length = lengthOf(request);
  if (length !== null) fields.push(['content-length', String(length)]);
  return fields;
}

/** Only names are reported: a value may be a cookie. */
export function requireValidFields(fields: readonly Field[]): void {
  let hasRegular = false;
  for (const [name, value] of fields) {
    const isPseudo = name.startsWith(':');
    if (isPseudo && hasRegular) throw malformed(`${quoted(name)} comes after other headers`);
    hasRegular ||= !isPseudo;
    if (!FIELD_NAME.test(name.slice(Number(isPseudo))) || /[A-Z]/.test(name))
      throw malformed(`${quoted(name.split(/[:=]/, 1)[0] ?? '')} is not a valid header name`);
    if (CONTROL.test(value)) {
      const what = /[\r\n]/.test(value) ? 'a line break' : 'a control character';
      throw malformed(`the header ${quoted(name)} has ${what}`);
    }
  }
}

export function readResponseFields(fields: readonly Field[], warn: Warn): ResponseHead {
  const [, status = ''] = fields.find(([name]) => name === ':status') ?? [];
  if (!/^\d{1,3}$/.test(status)) throw malformed(`the status is ${quoted(status)}`);
  const regular = withoutRepeats(
    fields.filter(([name]) => !name.startsWith(':')),
    warn,
  );
  for (const [name] of regular) {
    if (name === 'transfer-encoding') throw malformed(`it has the header ${quoted(name)}`);
    if (!CONNECTION_HEADERS.has(name)) continue;
    warn(
      'server_impaired',
      `the response has the header ${quoted(name)}, which HTTP/2 forbids: Chromium opens it, curl does not. ` +
        'Remove the header, or write `version: 1.1` under `http`',
    );
  }
  return { version: '2', status: Number(status), ...collectHeaders(regular, warn) };
}

/** Conflicting values of these fail a response only in HTTP/1. */
const FIRST_COUNTS: ReadonlySet<string> = new Set(['content-length', 'content-disposition']);

function withoutRepeats(fields: readonly Field[], warn: Warn): Field[] {
  const seen = new Set<string>();
  return fields.filter(([name]) => {
    const isRepeat = seen.has(name);
    if (isRepeat) warn('http_header_repeated', `the header ${name} is sent more than once`);
    if (FIRST_COUNTS.has(name)) seen.add(name);
    return !isRepeat;
  });
}
