/** The description of a channel type, from which its schemas are derived. */
import Type, {
  type Static,
  type TLiteral,
  type TObject,
  type TProperties,
  type TSchema,
  type TStringOptions,
} from 'typebox';
import { SecretRef } from '../check-definitions/common.ts';
import { Slug, Strict } from '../schema.ts';
import { mapValues } from '../values/objects.ts';

/** A secret's input schema and displayed schema. */
interface SecretField {
  readonly written: TSchema;
  readonly shown: TSchema;
}
type SecretFields = Readonly<Record<string, SecretField>>;
type Written<S extends SecretFields> = { [K in keyof S]: S[K]['written'] };
type Shown<S extends SecretFields> = { [K in keyof S]: S[K]['shown'] };

/** Its value, or the `{ secretRef: NAME }` that is shown in its place, which keeps the stored value. */
const SecretText = (options: TStringOptions) =>
  Type.Union([Type.String({ minLength: 1, maxLength: 2_048, ...options }), SecretRef]);

export const secret = (options: TStringOptions = {}) => ({
  written: SecretText(options),
  shown: SecretRef,
});

export const optionalSecret = (options: TStringOptions = {}) => ({
  written: Type.Optional(SecretText(options)),
  shown: Type.Optional(SecretRef),
});

export const optionalSecrets = (maxItems: number, options: TStringOptions = {}) => ({
  written: Type.Optional(Type.Array(SecretText(options), { minItems: 1, maxItems })),
  shown: Type.Optional(Type.Array(SecretRef, { minItems: 1, maxItems })),
});

/** How a form shows a field. Its schema says the rest. */
interface FieldForm {
  readonly label?: string;
  readonly hint?: string;
  /** Shown although it is optional. Other optional fields are folded. */
  readonly isBasic?: boolean;
  /** It applies only while that field has one of these values; `''` stands for none. */
  readonly when?: readonly [field: string, ...values: string[]];
  /** The words for its values. */
  readonly choices?: Readonly<Record<string, string>>;
  readonly shape?: 'template' | 'zone' | 'agents';
}

interface Description<F extends TProperties, S extends SecretFields> {
  /** The service's own spelling of its name. */
  readonly label: string;
  /** Visible with read access to channels, so they must not hold credentials. */
  readonly fields: F;
  /** Stored encrypted, and never shown. */
  readonly secrets: S;
  /** Those of `fields` that can hold a credential all the same. Plans and the audit log hide them. */
  readonly sensitive?: readonly (keyof F & string)[];
  /** In the order of the form. Fields that are not listed follow. */
  readonly form?: { readonly [K in keyof NoInfer<F & S>]?: FieldForm };
  /** Validates combinations of fields, which a schema cannot. */
  readonly check?: (input: Static<TObject<F & Written<S>>>) => void;
}

const ChannelTimezone = Type.Optional(
  Type.String({
    minLength: 1,
    maxLength: 64,
    description: 'For the times in messages, such as Europe/Berlin. Default: UTC.',
  }),
);

const LastResort = Type.Optional(
  Type.Array(Slug, {
    minItems: 1,
    maxItems: 10,
    uniqueItems: true,
    description: 'Agents that notify this channel if the server dies. They get its secrets.',
  }),
);

type Common<T extends string, F extends TProperties> = {
  id: typeof Slug;
  type: TLiteral<T>;
  timezone: typeof ChannelTimezone;
  lastResort: typeof LastResort;
} & F;

export interface ChannelKind<
  T extends string = string,
  F extends TProperties = TProperties,
  S extends SecretFields = SecretFields,
> {
  readonly type: T;
  readonly label: string;
  readonly input: TObject<Common<T, F> & Written<S>>;
  readonly shown: TObject<Common<T, F> & Shown<S>>;
  /** Fields that are one secret, or a list of them. */
  readonly secrets: readonly string[];
  readonly sensitive: readonly string[];
  readonly form: Readonly<Record<string, FieldForm | undefined>>;
  readonly check: (input: never) => void;
}

export function channelKind<const T extends string, F extends TProperties, S extends SecretFields>(
  type: T,
  { label, fields, secrets, sensitive = [], form, check }: Description<F, S>,
): ChannelKind<T, F, S> {
  const common: Common<T, F> = {
    id: Slug,
    type: Type.Literal(type),
    ...fields,
    timezone: ChannelTimezone,
    lastResort: LastResort,
  };
  const inForm = (form: keyof SecretField) => mapValues(secrets, (field) => field[form]);
  return {
    type,
    label,
    input: Strict({ ...common, ...(inForm('written') as Written<S>) }),
    shown: Strict({ ...common, ...(inForm('shown') as Shown<S>) }),
    secrets: Object.keys(secrets),
    sensitive,
    form: { ...form, timezone: { shape: 'zone' }, lastResort: { shape: 'agents' } },
    check: check ?? (() => undefined),
  };
}
