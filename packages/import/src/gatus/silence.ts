/**
 * Gatus evaluates conditions even without a response, using status 0, no duration and an empty body
 * (config/endpoint/endpoint.go). If all hold, it reports the endpoint as up.
 */
import { parseCondition } from './condition.ts';
import { holds } from './values.ts';

export function holdsInSilence(source: string): boolean {
  const condition = parseCondition(source);
  if (condition === null) return false;
  return holds(inSilence(condition.left), condition.op, inSilence(condition.right));
}

const VALUES: Readonly<Record<string, string>> = {
  '[STATUS]': '0',
  '[CONNECTED]': 'false',
  '[RESPONSE_TIME]': '0',
  '[CERTIFICATE_EXPIRATION]': '0',
  '[DNS_RCODE]': '',
  '[BODY]': '',
};

function inSilence(text: string): string {
  const [, name = '', inner = text] = /^(len|has)\((.*)\)$/.exec(text) ?? [];
  const value = VALUES[inner.toUpperCase()];
  if (value === undefined) {
    if (!inner.startsWith('[')) return text;
    return name === 'has' ? 'false' : `${text} (INVALID)`;
  }
  if (name === '') return value;
  return name === 'has' ? String(value !== '') : String(value.length);
}
