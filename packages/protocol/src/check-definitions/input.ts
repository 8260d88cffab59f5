/** The parts that the input blocks of all check types share. */
import Type, { type Static } from 'typebox';
import { parseDuration } from '../values/duration.ts';
import { escapePointer } from '../values/pointer.ts';
import { ENTRIES_LIMIT, Strict, HEADER_NAME } from '../schema.ts';
import {
  IpFamily,
  SecretRef,
  type Secrets,
  type SentHeaders,
  type SentText,
  type TlsSettings,
  TlsVersion,
} from './common.ts';
import { isListed, looksSecret, secretFieldsIn } from './looks-secret.ts';
import { badField, missing } from '../parsing/bad-field.ts';

/**
 * Literal text; `{ secret: VALUE }`, which is kept out of the definition; or the `{ secretRef: NAME
 * }` that a definition shows in its place, which keeps the stored value.
 */
export const TextInput = Type.Union([
  Type.String({ maxLength: 65_536 }),
  Strict({ secret: Type.String({ minLength: 1, maxLength: 65_536 }) }),
  SecretRef,
]);
export type TextInput = Static<typeof TextInput>;

export const HeadersInput = Type.Record(Type.String({ maxLength: 128 }), TextInput, ENTRIES_LIMIT);
export type HeadersInput = Static<typeof HeadersInput>;

export const IpFamilyInput = Type.Optional(IpFamily);

/** YAML reads 1.2 without quotes as a number. */
const TlsVersionInput = Type.Union([TlsVersion, Type.Enum([1, 1.1, 1.2, 1.3])]);

export const TlsInput = Strict({
  verify: Type.Optional(Type.Boolean()),
  serverName: Type.Optional(Type.String({ maxLength: 253 })),
  ca: Type.Optional(Type.String({ maxLength: 65_536 })),
  client: Type.Optional(
    Strict({ certificate: Type.String({ maxLength: 65_536 }), key: TextInput }),
  ),
  minVersion: Type.Optional(TlsVersionInput),
  maxVersion: Type.Optional(TlsVersionInput),
  legacyRenegotiation: Type.Optional(Type.Boolean()),
  plainHello: Type.Optional(Type.Boolean()),
});
export type TlsInput = Static<typeof TlsInput>;

/** A top-level field, because it must survive a change of the check type. */
export const EvidenceInput = Strict({
  captureBody: Type.Optional(
    Type.Enum(['none', 'hash', 'excerpt'], {
      description:
        'What signed results keep of the body: nothing, its SHA-256, or also an excerpt ' +
        'where the check failed.',
    }),
  ),
});
export type EvidenceInput = Static<typeof EvidenceInput>;

/** The monitor's top-level target fields. */
export interface TargetInput {
  readonly url?: string | undefined;
  readonly host?: string | undefined;
  readonly port?: number | undefined;
}

/** Collects the secrets of one monitor while its definition is completed. */
export class SecretCollector {
  readonly values: Secrets;
  private readonly publicFields: readonly string[];
  private readonly prefix: string;

  constructor(publicFields: readonly string[] = [], values: Secrets = {}, prefix = '') {
    this.publicFields = publicFields;
    this.values = values;
    this.prefix = prefix;
  }

  /** For a step of a journey, whose names begin with `prefix`. */
  within(prefix: string): SecretCollector {
    return new SecretCollector(this.publicFields, this.values, this.prefix + prefix);
  }

  isPublic(field: string): boolean {
    return isListed(field, this.publicFields);
  }

  /** Whether a value that is not marked as a secret counts as one. */
  suspects(field: string, value: string): boolean {
    return !this.isPublic(field) && !this.isTemplate(value) && looksSecret(field, value);
  }

  /** Steps fill saved values into their texts, but never into a secret. */
  private isTemplate(text: string): boolean {
    return this.prefix !== '' && text.includes('${');
  }

  /** Returns a named value unchanged, unless it is marked as a secret or looks like one. */
  publishField(field: string, text: TextInput, name: string): SentText {
    return typeof text === 'string' && !this.suspects(field, text)
      ? text
      : this.conceal(text, name);
  }

  /** Like `publishField` for a body, which is secret as a whole if one of its fields is. */
  publish(text: TextInput, name: string): SentText {
    const isPlain =
      typeof text === 'string' &&
      (this.isTemplate(text) || secretFieldsIn(text).every((field) => this.isPublic(field)));
    return isPlain ? text : this.conceal(text, name);
  }

  /** Stores a secret under `name` and returns its reference. */
  conceal(text: TextInput, name: string): SecretRef {
    if (typeof text !== 'string' && 'secretRef' in text) return text;
    const whole = this.prefix + name;
    this.values[whole] = typeof text === 'string' ? text : text.secret;
    return { secretRef: whole };
  }
}

/** Headers that always count as secrets, whatever they are marked. */
export const CREDENTIAL_HEADERS: ReadonlySet<string> = new Set([
  'authorization',
  'proxy-authorization',
  'cookie',
  'x-api-key',
  'api-key',
  'x-auth-token',
  'x-access-token',
]);

export function completeHeaders(
  headers: HeadersInput,
  block: string,
  secrets: SecretCollector,
): SentHeaders {
  const complete: SentHeaders = {};
  for (const [name, value] of Object.entries(headers)) {
    const key = name.toLowerCase();
    refuseBrokenHeader(key, value, `/${block}/headers/${escapePointer(name)}`);
    const place = `${block}.headers.${key}`;
    complete[key] = CREDENTIAL_HEADERS.has(key)
      ? secrets.conceal(value, place)
      : secrets.publishField(key, value, place);
  }
  return complete;
}

function refuseBrokenHeader(name: string, value: TextInput, pointer: string): void {
  if (!HEADER_NAME.test(name)) throw badField(pointer, 'is not a header name');
  const text = typeof value === 'string' ? value : 'secret' in value ? value.secret : '';
  // eslint-disable-next-line no-control-regex -- a value must not end its line (RFC 9110 5.5)
  if (/[\u0000-\u0008\u000a-\u001f\u007f]/.test(text)) {
    throw badField(pointer, 'has a control character');
  }
}

export function completeTls(
  input: TlsInput | undefined,
  block: string,
  secrets: SecretCollector,
): TlsSettings {
  return {
    verify: input?.verify ?? true,
    serverName: input?.serverName ?? null,
    ca: input?.ca ?? null,
    client:
      input?.client === undefined
        ? null
        : {
            certificate: input.client.certificate,
            key: secrets.conceal(input.client.key, `${block}.tls.client.key`),
          },
    ...completeVersions(input, block),
    ...(input?.legacyRenegotiation === false ? { legacyRenegotiation: false } : {}),
    ...(input?.plainHello === true ? { plainHello: true } : {}),
  };
}

/** Omits defaults, so that older definitions keep their digests. */
function completeVersions(
  { minVersion, maxVersion }: TlsInput = {},
  block: string,
): Pick<TlsSettings, 'minVersion' | 'maxVersion'> {
  const [min, max] = [versionOf(minVersion) ?? '1.2', versionOf(maxVersion) ?? '1.3'];
  if (min > max) {
    const place = block === 'tls' ? '/tls' : `/${block.replaceAll('.', '/')}/tls`;
    throw badField(`${place}/minVersion`, `(${min}) is above maxVersion (${max})`);
  }
  return {
    ...(min === '1.2' ? {} : { minVersion: min }),
    ...(max === '1.3' ? {} : { maxVersion: max }),
  };
}

function versionOf(written: string | number | undefined): TlsVersion | undefined {
  const text = typeof written === 'number' ? written.toFixed(1) : written;
  return text as TlsVersion | undefined;
}

export function hostOf(target: TargetInput, kind: string): string {
  if (target.url !== undefined) throw badField('/url', `is not used by ${kind}: give \`host\``);
  if (target.host === undefined) throw missing('/host', `is required by ${kind}`);
  return target.host.replace(/^\[(.*)\]$/, '$1');
}

/** Throws if there is neither a port nor a default. */
export function portOf(target: TargetInput, kind: string, usual?: number): number {
  const port = target.port ?? usual;
  if (port === undefined) throw missing('/port', `is required by ${kind}`);
  return port;
}

export function durationAt(
  value: string | number | undefined,
  fallbackMs: number,
  pointer: string,
): number {
  return value === undefined ? fallbackMs : parseDuration(value, pointer);
}

/** Refuses one of two fields without the other. */
export function requirePair<K extends string>(
  input: { readonly [Name in K]?: unknown },
  one: K,
  other: K,
): void {
  if ((input[one] === undefined) === (input[other] === undefined)) return;
  const absent = input[one] === undefined ? one : other;
  throw badField(`/${absent}`, `is required: ${one} and ${other} go together`);
}
