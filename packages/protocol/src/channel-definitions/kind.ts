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
import { OwningClient, Selector } from '../selectors/selector.ts';
import { mapValues } from '../values/objects.ts';
import { Wording } from './wording.ts';
import { DisplayName } from '../parsing/display-name.ts';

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
  readonly shape?: 'template' | 'zone' | 'agents' | 'monitors' | 'wording';
}

/** How alerting treats a channel type. No trait has a default, so that a new type must state each. */
interface ChannelTraits {
  /** What it gets for an incident group: each incident, one page, or also a summary of those that join. With `each`, a type that pages gets them as one. */
  readonly perGroup: 'each' | 'page' | 'summary';
  /** It wakes people up. Warnings reach it only by a route, and quiet notices never. */
  readonly isPaging: boolean;
  /** An SMS or a call, which leaves nothing open for a later message to close. */
  readonly isPhone: boolean;
  /** Its receiver follows each incident and each warning from its opening to its end. */
  readonly isProgram: boolean;
  /** A message takes one request for each alert, and all are repeated after a failure. So it holds few alerts. */
  readonly needsRequestPerAlert: boolean;
  /** Its service merges messages with the same key, so two senders cause one alert. */
  readonly mergesByKey: boolean;
  /** A button or a program posts to the acknowledgement link, without opening its page. */
  readonly postsToAckLink: boolean;
  /** A person may add one. Not if it needs the team's account, or runs that person's code on the server. */
  readonly canBePersonal: boolean;
  /** Nobody runs its service in their own network, so a delivery proves that the internet is reachable. */
  readonly isHosted: boolean;
}

interface Description<F extends TProperties, S extends SecretFields> {
  /** The service's own spelling of its name. */
  readonly label: string;
  readonly traits: ChannelTraits;
  /** The fields that say where a message arrives, besides lists of recipients. After an edit of one, open alerts also end at the former place. */
  readonly destination: readonly (keyof NoInfer<F & S> & string)[];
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
    maxItems: 10,
    uniqueItems: true,
    description:
      'Agents that notify this channel if the server dies. They get its secrets. Default: your own agents on other machines.',
  }),
);

const Only = Type.Optional(
  Type.With(Selector, {
    description:
      'Limits it to the outages and recoveries of these monitors, which it gets besides all routing.',
  }),
);

const Name = Type.Optional(DisplayName);
const OwnWording = Type.Optional(Wording);

type Common<T extends string, F extends TProperties> = {
  id: typeof Slug;
  name: typeof Name;
  type: TLiteral<T>;
  timezone: typeof ChannelTimezone;
  lastResort: typeof LastResort;
  only: typeof Only;
  client: typeof OwningClient;
  /** The schema lacks it if a program is the reader. */
  wording: typeof OwnWording;
} & F;

export interface ChannelKind<
  T extends string = string,
  F extends TProperties = TProperties,
  S extends SecretFields = SecretFields,
> {
  readonly type: T;
  readonly label: string;
  readonly traits: ChannelTraits;
  readonly destination: readonly string[];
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
  { label, traits, destination, fields, secrets, sensitive = [], form, check }: Description<F, S>,
): ChannelKind<T, F, S> {
  const common = {
    id: Slug,
    name: Name,
    type: Type.Literal(type),
    ...fields,
    timezone: ChannelTimezone,
    lastResort: LastResort,
    only: Only,
    client: OwningClient,
    ...(!traits.isProgram && { wording: OwnWording }),
  } as Common<T, F>;
  const inForm = (form: keyof SecretField) => mapValues(secrets, (field) => field[form]);
  return {
    type,
    label,
    traits,
    destination,
    input: Strict({ ...common, ...(inForm('written') as Written<S>) }),
    shown: Strict({ ...common, ...(inForm('shown') as Shown<S>) }),
    secrets: Object.keys(secrets),
    sensitive,
    form: {
      ...form,
      timezone: { shape: 'zone' },
      lastResort: { shape: 'agents' },
      only: { shape: 'monitors' },
      ...(!traits.isProgram && { wording: { shape: 'wording' } }),
    },
    check: check ?? (() => undefined),
  };
}
