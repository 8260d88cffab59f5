/** Takes out of a form's values what may be a secret, and fills the gaps again. */
import { looksSecret, secretFieldsIn } from '@trustmonitor/protocol';
import { asFields } from './fields.ts';

/** Whether all text at this path is secret, whatever it looks like. */
export type IsSecret = (path: readonly string[]) => boolean;

/** Credentials, what a check sends to its target, and YAML that could not be read. */
const SENT =
  /^(?:secret|password|community|command|bearer|clientSecret|proxy|headers|query|fields|form|json|graphql|body|send|sendHex|with|arguments|generate|yaml)$/;
/** A user in an address, also without a scheme, and while the `@` is still to be typed. */
const LOGIN = /^[^\s/]*:[^\s/]*@|:\/\/[^\s/]*@|^(?:\w+:\/\/)?[^\s/:[]+:\d*[^\d\s/?#]/;
const ADDRESS = /^(?:url|endpoint|host|name|open|\w+Url)$/;

/** Stands for text that the server has, and for text that was typed. */
const [STORED, LOST] = [{ omitted: 'stored' }, { omitted: 'lost' }];

function isSuspect(path: readonly string[], text: string): boolean {
  const name = path.at(-1) ?? '';
  if (text === '' || name === 'secretRef' || path.at(-2) === 'press') return false;
  if (path.some((one) => SENT.test(one)) || (ADDRESS.test(name) && LOGIN.test(text))) return true;
  return looksSecret(name, text) || secretFieldsIn(text).length > 0;
}

function mapMembers(value: object, map: (member: unknown, name: string) => unknown): unknown {
  if (Array.isArray(value)) return value.map((member, i) => map(member, String(i)));
  return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, map(one, name)]));
}

/** `initial` is what the form began with. */
export function withoutSecrets(
  value: unknown,
  initial: unknown,
  isSecret: IsSecret = () => false,
  path: readonly string[] = [],
): unknown {
  if (typeof value === 'object' && value !== null) {
    return mapMembers(value, (member, name) =>
      withoutSecrets(member, asFields(initial)[name], isSecret, [...path, name]),
    );
  }
  // YAML reads a PIN as a number.
  const isText = typeof value === 'string' || typeof value === 'number';
  if (!isText || value === '' || !(isSecret(path) || isSuspect(path, String(value)))) return value;
  return value === initial ? STORED : LOST;
}

/** The inverse of `withoutSecrets`, as far as it goes. `lost` names the fields that are empty now. */
export function restored(stored: unknown, initial: unknown): { value: unknown; lost: string[] } {
  const lost: string[] = [];
  const fill = (value: unknown, before: unknown, path: readonly string[]): unknown => {
    if (typeof value !== 'object' || value === null) return value;
    const { omitted } = asFields(value);
    if (omitted === STORED.omitted && before !== undefined) return before;
    if (omitted !== STORED.omitted && omitted !== LOST.omitted) {
      return mapMembers(value, (one, name) => fill(one, asFields(before)[name], [...path, name]));
    }
    lost.push(nameOf(path));
    return '';
  };
  return { value: fill(stored, initial, []), lost };
}

/** The last two names, which are enough to find the field. */
const nameOf = (path: readonly string[]): string =>
  path
    .filter((name) => !/^(?:\d+|written|secret)$/.test(name))
    .slice(-2)
    .join(' ');
