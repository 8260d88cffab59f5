/**
 * Channel forms, derived from each type's schema and loaded lazily with the schemas. Every field is a
 * string: lists are separated by commas, secrets by spaces.
 */
import { CHANNEL_KINDS, type Channel, type ChannelType } from '@trustmonitor/protocol';
import { listOf, pairsOf } from '../model/selector.ts';
import { capitalised } from '../model/words.ts';

/** The selectable types. Browser push is set up by a button instead, since it cannot be typed in. */
export const kinds: readonly (readonly [ChannelType, string])[] = CHANNEL_KINDS.filter(
  ({ type }) => type !== 'webpush',
).map(({ type, label }) => [type, label]);

export interface ChannelField {
  readonly name: string;
  readonly label: string;
  readonly hint: string;
  readonly isRequired: boolean;
  /** `long`: multi-line. `choice`: one of `options`. */
  readonly shape: 'text' | 'long' | 'number' | 'list' | 'pairs' | 'choice' | 'secret' | 'secrets';
  readonly options: readonly string[];
}

/** By field name; missing fields are empty. */
export type ChannelText = Readonly<Record<string, string>>;

/** The JSON Schema keywords that forms use. */
interface FieldSchema {
  readonly type?: string;
  readonly enum?: readonly string[];
  readonly description?: string;
  readonly maxLength?: number;
  readonly anyOf?: readonly unknown[];
}

/** All fields except id and type, required ones first. */
export function fieldsOf(type: ChannelType): ChannelField[] {
  const kind = CHANNEL_KINDS.find((one) => one.type === type);
  if (kind === undefined) throw new Error(`there is no kind ${type}`);
  const { input, secrets } = kind;
  const required: readonly string[] = input.required;
  const fields = Object.entries<FieldSchema>(input.properties)
    .filter(([name]) => name !== 'id' && name !== 'type')
    .map(([name, schema]): ChannelField => {
      const shape = shapeOf(schema, secrets.includes(name));
      return {
        name,
        shape,
        label: labelOf(name),
        options: schema.enum ?? [],
        hint: schema.description ?? HINTS[shape] ?? '',
        isRequired: required.includes(name),
      };
    });
  return fields.toSorted((a, b) => Number(b.isRequired) - Number(a.isRequired));
}

/** Also addresses, templates and headers: a webhook's path is a credential, and the others may hold one. */
export function isSecretField(type: string, name: string): boolean {
  const kind = CHANNEL_KINDS.find((one) => one.type === type);
  return kind === undefined || kind.secrets.includes(name) || /url$|^headers$|^body$/i.test(name);
}

const HINTS: Partial<Record<ChannelField['shape'], string>> = {
  list: 'Separate with commas',
  pairs: 'name=value, separate with commas',
  secrets: 'Separate with spaces',
};

function shapeOf(schema: FieldSchema, isSecret: boolean): ChannelField['shape'] {
  if (isSecret) return schema.type === 'array' ? 'secrets' : 'secret';
  if (schema.enum !== undefined) return 'choice';
  if (schema.type === 'array') return 'list';
  if (schema.type === 'object') return 'pairs';
  if (schema.type === 'integer') return 'number';
  return (schema.maxLength ?? 0) > 10_000 ? 'long' : 'text';
}

const ACRONYMS: Readonly<Record<string, string>> = {
  url: 'URL',
  urls: 'URLs',
  api: 'API',
  id: 'ID',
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
  const texts = fieldsOf(channel.type).map(({ name, shape }) => {
    const value = values[name];
    const isShown = value !== undefined && shape !== 'secret' && shape !== 'secrets';
    return [name, isShown ? textOf(value) : ''] as const;
  });
  return Object.fromEntries(texts);
}

function textOf(value: unknown): string {
  if (Array.isArray(value)) return value.join(', ');
  if (typeof value !== 'object' || value === null) return String(value);
  return Object.entries(value)
    .map(([name, member]) => `${name}=${String(member)}`)
    .join(', ');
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
  const fields = fieldsOf(type).flatMap(({ name, shape }) => {
    if (before?.forgotten.has(name) === true) return [];
    const given = (text[name] ?? '').trim();
    if (name in stored && given === shown[name]?.trim()) return [[name, stored[name]] as const];
    return given === '' ? [] : [[name, valueOf(given, shape)] as const];
  });
  return { id, type, ...Object.fromEntries(fields) };
}

function valueOf(given: string, shape: ChannelField['shape']): unknown {
  switch (shape) {
    case 'number':
      return Number(given);
    case 'list':
      return listOf(given);
    case 'pairs':
      return pairsOf(given);
    case 'secrets':
      return given.split(/\s+/);
    default:
      return given;
  }
}
