/** Channel forms, derived from each type's description and loaded lazily with the schemas. */
import { CHANNEL_KINDS, type Channel, type ChannelType } from '@trustmonitor/protocol';
import { capitalised } from '../model/words.ts';
import { fieldText, isSame, type Fields } from '../model/fields.ts';

/** The selectable types. Browser push is set up by a button instead, since it cannot be typed in. */
export const kinds: readonly (readonly [ChannelType, string])[] = CHANNEL_KINDS.filter(
  ({ type }) => type !== 'webpush',
).map(({ type, label }) => [type, label]);

export interface ChannelField {
  readonly name: string;
  readonly label: string;
  readonly hint: string;
  readonly isRequired: boolean;
  /** Shown when the form opens. */
  readonly isBasic: boolean;
  /** `long`: multi-line. `choice`: one of `options`. `secrets` are separated by spaces. */
  readonly shape:
    | 'text'
    | 'long'
    | 'number'
    | 'flag'
    | 'list'
    | 'pairs'
    | 'choice'
    | 'secret'
    | 'secrets'
    | 'template'
    | 'zone'
    | 'agents'
    | 'monitors'
    | 'wording';
  readonly options: readonly (readonly [value: string, words: string])[];
}

/** By field name: text, a list or pairs. Missing fields are empty. */
export type ChannelText = Fields;

/** The JSON Schema keywords that forms use. */
interface FieldSchema {
  readonly type?: string;
  readonly enum?: readonly string[];
  readonly description?: string;
  readonly maxLength?: number;
  readonly items?: FieldSchema;
  readonly anyOf?: readonly unknown[];
}

/** The fields that apply to these values, except id, name and type. */
export function fieldsOf(type: ChannelType, values: Fields): ChannelField[] {
  const kind = CHANNEL_KINDS.find((one) => one.type === type);
  if (kind === undefined) throw new Error(`there is no kind ${type}`);
  const { input, secrets, form } = kind;
  const required: readonly string[] = input.required;
  const schemas = new Map(Object.entries<FieldSchema>(input.properties));
  return [...new Set([...Object.keys(form), ...schemas.keys()])].flatMap((name) => {
    const { when, choices, ...described } = form[name] ?? {};
    if (['id', 'name', 'type'].includes(name)) return [];
    if (when?.includes(fieldText(values[when[0]]), 1) === false) return [];
    const schema = schemas.get(name) ?? {};
    const shape = shapeOf(schema, secrets.includes(name));
    return {
      name,
      shape,
      label: labelOf(name),
      options: ['', ...(schema.enum ?? [])].map(
        (one) => [one, choices?.[one] ?? (one || 'Default')] as const,
      ),
      hint: schema.description ?? [schema.items?.description, HINTS[shape]].join(' ').trim(),
      isRequired: required.includes(name),
      isBasic: required.includes(name),
      ...described,
    };
  });
}

/** Also addresses, templates and headers: a webhook's path is a credential, and the others may hold one. */
export function isSecretField(type: string, name: string): boolean {
  const kind = CHANNEL_KINDS.find((one) => one.type === type);
  return kind === undefined || kind.secrets.includes(name) || /url$|^headers$|^body$/i.test(name);
}

const HINTS: Partial<Record<ChannelField['shape'], string>> = {
  list: 'Press Enter to add another.',
  secrets: 'Separate with spaces',
};

function shapeOf(schema: FieldSchema, isSecret: boolean): ChannelField['shape'] {
  if (isSecret) return schema.type === 'array' ? 'secrets' : 'secret';
  if (schema.enum !== undefined) return 'choice';
  if (schema.type === 'array') return 'list';
  if (schema.type === 'object') return 'pairs';
  if (schema.type === 'boolean') return 'flag';
  if (schema.type === 'integer') return 'number';
  return (schema.maxLength ?? 0) > 10_000 ? 'long' : 'text';
}

const ACRONYMS: Readonly<Record<string, string>> = {
  url: 'URL',
  urls: 'URLs',
  api: 'API',
  id: 'ID',
  sid: 'SID',
  ca: 'CA (PEM)',
};

/** `apiUrl` -> `API URL`, `routingKey` -> `Routing key`. */
function labelOf(name: string): string {
  const words = name.replaceAll(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`).split(' ');
  return capitalised(words.map((word) => ACRONYMS[word] ?? word).join(' '));
}

/** The form values of a stored channel. Secrets are never shown, so their fields are empty. */
export function textOfChannel(channel: Channel): ChannelText {
  const values: Readonly<Record<string, unknown>> = channel;
  const texts = fieldsOf(channel.type, values).map(({ name, shape }) => {
    const value = values[name];
    const isShown = value !== undefined && shape !== 'secret' && shape !== 'secrets';
    return [name, isShown ? value : ''] as const;
  });
  return Object.fromEntries(texts);
}

/** The stored channel, and the secrets to clear. */
export interface Before {
  readonly channel: Channel;
  readonly forgotten: ReadonlySet<string>;
}

/** The request body. An untouched field keeps its stored value; a secret does so by reference. */
export function channelOf(
  type: ChannelType,
  id: string,
  text: ChannelText,
  before: Before | null = null,
): Readonly<Record<string, unknown>> {
  const stored: Readonly<Record<string, unknown>> = before?.channel ?? {};
  const shown = before === null ? {} : textOfChannel(before.channel);
  const fields = fieldsOf(type, text).flatMap(({ name, shape }) => {
    if (before?.forgotten.has(name) === true) return [];
    const value = text[name] ?? '';
    // An omitted client would stay.
    if (name === 'client' && value === '' && name in stored) return [[name, null] as const];
    if (name in stored && isSame(value, shown[name])) return [[name, stored[name]] as const];
    if (typeof value !== 'string') return [[name, value] as const];
    const given = value.trim();
    return given === '' ? [] : [[name, valueOf(given, shape)] as const];
  });
  return { id, type, ...Object.fromEntries(fields) };
}

function valueOf(given: string, shape: ChannelField['shape']): unknown {
  switch (shape) {
    case 'number':
      return Number(given);
    case 'secrets':
      return given.split(/\s+/);
    default:
      return given;
  }
}
