/**
 * Notification channels: where messages go. Their kinds are in `channel-definitions/`.
 *
 * Written with secrets as text (`ChannelInput`); stored, shown and digested with references in
 * their place (`Channel`); delivered to with their values (`OpenedChannel`).
 */
import Type, { type Static, type TSchema } from 'typebox';
import { listTemplates } from './wording.ts';
import { CHANNEL_KINDS } from './index.ts';
import type { SecretRef, Secrets } from '../check-definitions/common.ts';
import { parserOf, type Parser } from '../parsing/parse.ts';
import { badField, requireTimezone } from '../parsing/bad-field.ts';

/** Node and browsers have it; this package is compiled without the types of either. */
declare const URL: { canParse(text: string): boolean };

type Kinds = typeof CHANNEL_KINDS;
interface Forms {
  readonly input: TSchema;
  readonly shown: TSchema;
}
type SchemasOf<K extends readonly Forms[], F extends keyof Forms> = {
  -readonly [I in keyof K]: K[I][F];
};
export type ChannelType = Kinds[number]['type'];

const inputs: unknown = CHANNEL_KINDS.map(({ input }) => input);
export const ChannelInput = Type.Union(inputs as SchemasOf<Kinds, 'input'>);
export type ChannelInput = Static<typeof ChannelInput>;

const shown: unknown = CHANNEL_KINDS.map((kind) => kind.shown);
export const Channel = Type.Union(shown as SchemasOf<Kinds, 'shown'>);
export type Channel = Static<typeof Channel>;

/** Replaces secret references with their values, for delivery. Never displayed. */
type Opened<T> = T extends SecretRef
  ? string
  : T extends readonly (infer Item)[]
    ? Opened<Item>[]
    : T extends object
      ? { [Key in keyof T]: Opened<T[Key]> }
      : T;

/** A channel with its secrets, of one type or any. */
export type OpenedChannel<T extends ChannelType = ChannelType> = T extends ChannelType
  ? Opened<Extract<Channel, { type: T }>>
  : never;

const unionParser = parserOf(ChannelInput);

export const channelParser: Pick<Parser<ChannelInput>, 'parse'> = {
  parse(value, what) {
    const input = unionParser.parse(value, what);
    requireConsistent(input);
    return input;
  },
};

/** Checks that a schema cannot express: URLs, and combinations of fields. */
function requireConsistent(input: ChannelInput): void {
  requireAddresses(input);
  requireTimezone(input.timezone, '/timezone');
  requireLimitable(input);
  const text = listTemplates(input.wording).find(({ field }) => field === 'text');
  if (text !== undefined && channelKindOf(input.type).traits.isPhone)
    throw badField(`/wording${text.pointer}`, 'is not used: an SMS or a call has only a title');
  const check = channelKindOf(input.type).check as (input: ChannelInput) => void;
  check(input);
}

function requireLimitable(input: ChannelInput): void {
  if (input.only === undefined && typeof input.client !== 'string') return;
  if (input.lastResort !== undefined)
    throw badField('/lastResort', 'cannot be used with only: a limited channel gets no notices');
  if (input.type === 'twilio' && input.to === undefined)
    throw badField('/to', 'is required with only: name the numbers that get the outages');
}

export const ADDRESS_FIELDS: readonly string[] = ['url', 'apiUrl'];

/** An invalid URL would fail on every message, and leak its secrets into the error. */
function requireAddresses(input: Readonly<Record<string, unknown>>): void {
  for (const field of ADDRESS_FIELDS) {
    const value = input[field];
    if (typeof value !== 'string' || URL.canParse(value)) continue;
    throw badField(`/${field}`, 'is not a valid URL: check its host and port');
  }
}

/** A secret's position in its channel, and the `name` of its current reference. */
export interface KeptSecret {
  readonly name: string;
  readonly pointer: string;
}

/**
 * Replaces secrets with references named after their fields, and returns the secrets separately.
 * `keep` resolves a reference in the input to its stored value, or throws.
 */
export function publishChannel(
  input: ChannelInput,
  keep: (secret: KeptSecret) => string,
): { channel: Channel; secrets: Secrets } {
  requireConsistent(input);
  const secrets: Secrets = {};
  const put = (value: string | SecretRef, name: string): SecretRef => {
    const pointer = `/${name.replace('.', '/')}`;
    secrets[name] = typeof value === 'string' ? value : keep({ name: value.secretRef, pointer });
    return { secretRef: name };
  };
  const fields = Object.entries(input).map(([field, value]: [string, unknown]) => {
    if (!secretFieldsOf(input.type).includes(field)) return [field, value] as const;
    const given = value as string | SecretRef | (string | SecretRef)[];
    if (!Array.isArray(given)) return [field, put(given, field)] as const;
    return [field, given.map((each, i) => put(each, `${field}.${i}`))] as const;
  });
  return { channel: Object.fromEntries(fields) as Channel, secrets };
}

export function secretFieldsOf(type: ChannelType): readonly string[] {
  return channelKindOf(type).secrets;
}

export function sensitiveFieldsOf(type: ChannelType): readonly string[] {
  return channelKindOf(type).sensitive;
}

export function channelKindOf(type: ChannelType): Kinds[number] {
  const kind = CHANNEL_KINDS.find((one) => one.type === type);
  if (kind === undefined) throw new Error(`there is no kind ${type}`);
  return kind;
}

/** Resolves the channel's secret references with `read`. */
export function openChannel(channel: Channel, read: (name: string) => string): OpenedChannel {
  const open = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(open);
    return read((value as SecretRef).secretRef);
  };
  const secret = secretFieldsOf(channel.type);
  const fields = Object.entries(channel).map(([field, value]: [string, unknown]) =>
    secret.includes(field) ? [field, open(value)] : [field, value],
  );
  return Object.fromEntries(fields) as OpenedChannel;
}
