/** The input form of monitors, in YAML and the API, derived from the shared fields and the check types. */
import Type, {
  type Static,
  type TOptional,
  type TProperties,
  type TSchema,
  type TUnsafe,
} from 'typebox';
import { CHECK_KINDS } from '../check-definitions/index.ts';
import { FIELD_ROWS, MONITOR_FIELDS } from './fields-and-defaults.ts';
import type { MonitorField } from './monitor-field.ts';
import { Strict } from '../schema.ts';
import { inputParserOf } from '../parsing/text.ts';

type Rows = typeof MONITOR_FIELDS;
type Names<N extends keyof Rows> = N | (Rows[N] extends { secondName: infer S } ? S : never);

/** The schemas of the shared fields whose rows fit `Which`, under both of their names. */
type SharedFields<Which> = {
  -readonly [N in keyof Rows as Rows[N] extends Which ? Names<N> & string : never]: TOptional<
    Rows[N]['schema']
  >;
};

export function sharedFields<Which>(
  isTaken: (field: MonitorField) => boolean,
): SharedFields<Which> {
  const entries = FIELD_ROWS.filter(([, field]) => isTaken(field)).flatMap(
    ([name, { schema, secondName }]) => {
      const first = [name, Type.Optional(schema)];
      if (secondName === undefined) return [first];
      const second = { ...schema, deprecated: true, description: `Write \`${name}\` instead.` };
      return [first, [secondName, Type.Optional(second)]];
    },
  );
  return Object.fromEntries(entries) as SharedFields<Which>;
}

type Keys<Input> = Input extends unknown ? keyof Input : never;

/** The schemas of the fields that belong to these types. */
type OwnFields<Input> = {
  [N in Keys<Input>]: TOptional<
    TUnsafe<Static<Extract<Input, Record<N, TSchema>>[N]>> & { readonly type?: string }
  >;
};

/** A field that several types have, such as `steps`, takes the form of any of them. */
export function ownFields<Kind extends { readonly input: TProperties }>(
  kinds: readonly Kind[],
): OwnFields<Kind['input']> {
  const entries = kinds.flatMap(({ input }) => Object.entries(input));
  const optional = entries.map(([name, schema]) => {
    const forms = entries.filter(([other]) => other === name).map(([, form]) => form);
    return [name, Type.Optional(forms.length === 1 ? schema : Type.Union(forms))];
  });
  return Object.fromEntries(optional) as OwnFields<Kind['input']>;
}

/** Fields allowed both in `defaults:` and on a monitor. */
export const MonitorDefaults = Strict(
  sharedFields<{ inherited: true }>(({ inherited }) => inherited === true),
);
export type MonitorDefaults = Static<typeof MonitorDefaults>;

/** A `url` is enough. Type-specific settings go in a nested block. */
export const MonitorInput = Strict({
  ...sharedFields<MonitorField>(() => true),
  ...ownFields(CHECK_KINDS),
});
export type MonitorInput = Static<typeof MonitorInput>;

/** As the server writes a monitor, which always has a name. */
export const MonitorSpec = Strict({ ...MonitorInput.properties, name: MONITOR_FIELDS.name.schema });
export type MonitorSpec = Static<typeof MonitorSpec>;

export const monitorInputParser = inputParserOf(MonitorInput);
