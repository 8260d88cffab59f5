/** A step's JSON or form body, with its secrets extracted. */
import { escapePointer } from '../values/pointer.ts';
import type { SecretCollector, TextInput } from './input.ts';
import type { StepContent } from './journey-schema.ts';
import { isCredential } from './query.ts';
import { referencesTo } from './saved-values.ts';
import type { SecretRef } from './common.ts';
import { mapValues } from '../values/objects.ts';
import { badField } from '../parsing/bad-field.ts';

interface Written {
  readonly json: unknown;
  readonly form: Readonly<Record<string, TextInput>> | undefined;
  readonly body: TextInput | undefined;
}

export function contentOf(
  { json, form, body }: Written,
  secrets: SecretCollector,
  at: string,
): StepContent | undefined {
  const given = Object.entries({ json, form, body }).filter(([, value]) => value !== undefined);
  const [first, second] = given.map(([name]) => name);
  if (second !== undefined) throw badField(`${at}/${second}`, `cannot be combined with ${first}`);
  if (form !== undefined) return { as: 'form', fields: fieldsOf(form, secrets) };
  if (json === undefined) return undefined;
  const found: Record<string, SecretRef> = {};
  const text = JSON.stringify(withoutSecrets(json, { pointer: '', found, secrets }));
  return { as: 'json', text, ...(Object.keys(found).length === 0 ? {} : { secrets: found }) };
}

/** Includes unmarked names, because definitions are published. */
const isSecretName = (name: string): boolean =>
  isCredential(name) || /^(?:pass(?:wd|code|phrase)?|pwd|otp|pin|refresh_token)$/i.test(name);

function isPlainSecret(name: string, value: unknown, secrets: SecretCollector): value is string {
  if (typeof value !== 'string' || value === '' || secrets.isPublic(name)) return false;
  return isSecretName(name) ? referencesTo(value).length === 0 : secrets.suspects(name, value);
}

function fieldsOf(form: Readonly<Record<string, TextInput>>, secrets: SecretCollector) {
  return mapValues(form, (value, name) => {
    const place = `form.${partOf(name)}`;
    return isPlainSecret(name, value, secrets)
      ? secrets.conceal(value, place)
      : secrets.publishField(name, value, place);
  });
}

interface SecretLocation {
  readonly pointer: string;
  readonly found: Record<string, SecretRef>;
  readonly secrets: SecretCollector;
}

function withoutSecrets(value: unknown, place: SecretLocation, name = ''): unknown {
  const { pointer, found, secrets } = place;
  const marked = pointer === '' ? null : markedIn(value);
  if (marked !== null || (pointer !== '' && isPlainSecret(name, value, secrets))) {
    const parts = pointer.slice(1).split('/').map(partOf);
    found[pointer] = secrets.conceal(marked ?? (value as string), `json.${parts.join('.')}`);
    return null;
  }
  if (typeof value !== 'object' || value === null) return value;
  const inside = (key: string): SecretLocation => ({
    ...place,
    pointer: `${pointer}/${escapePointer(key)}`,
  });
  if (Array.isArray(value)) return value.map((item, i) => withoutSecrets(item, inside(String(i))));
  return Object.fromEntries(
    Object.entries(value).map(([key, member]) => [key, withoutSecrets(member, inside(key), key)]),
  );
}

/** Matches `{ secret: VALUE }` and `{ secretRef: NAME }`. */
function markedIn(value: unknown): Exclude<TextInput, string> | null {
  if (typeof value !== 'object' || value === null) return null;
  const [[name, text] = [], ...others] = Object.entries(value) as [string, unknown][];
  if (others.length > 0 || typeof text !== 'string' || text === '') return null;
  if (name === 'secret') return { secret: text };
  return name === 'secretRef' ? { secretRef: text } : null;
}

const partOf = (name: string): string => encodeURIComponent(name).replaceAll('.', '%2E');

/** The content as it was written, with references in place of secrets. */
export function writtenContent(content: StepContent): { json: unknown } | { form: object } {
  if (content.as === 'form') return { form: content.fields };
  const { text, secrets = {} } = content;
  const place = (value: unknown, pointer: string): unknown => {
    const secret = secrets[pointer];
    if (secret !== undefined) return secret;
    if (typeof value !== 'object' || value === null) return value;
    const inside = ([key, member]: [string, unknown]) =>
      [key, place(member, `${pointer}/${escapePointer(key)}`)] as const;
    return Array.isArray(value)
      ? value.map((item, i) => place(item, `${pointer}/${i}`))
      : Object.fromEntries(Object.entries(value).map(inside));
  };
  return { json: place(JSON.parse(text), '') };
}
