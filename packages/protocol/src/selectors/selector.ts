/** Selects monitors for silences, routes, maintenance, status pages, SLOs and dependencies. */
import Type, { type Static } from 'typebox';
import { LABELS_LIMIT, Nullable, Slug, Strict } from '../schema.ts';
import { writtenText } from '../parsing/text.ts';

/** `*` matches zero or more characters. */
const Pattern = writtenText(Type.String({ minLength: 1, maxLength: 200 }));
const Patterns = Type.Optional(Type.Array(Pattern, { minItems: 1, maxItems: 64 }));

const Labels = Type.Record(Type.String({ maxLength: 63 }), Pattern);

/** All given fields must match, each by any of its patterns. An empty selector matches everything. */
export const Selector = Strict({
  /** By id or by name. */
  monitors: Patterns,
  groups: Patterns,
  labels: Type.Optional(Type.With(Labels, LABELS_LIMIT)),
});
export type Selector = Static<typeof Selector>;

/** In evidence, which may have been signed before labels had a limit. */
export const SignedSelector = Strict({ ...Selector.properties, labels: Type.Optional(Labels) });

/** A dependency: one monitor by id, or all that a selector matches. */
export const Dependency = Type.Union([Slug, Selector]);
export type Dependency = Static<typeof Dependency>;

export const OwningClient = Type.Optional(
  Type.With(Nullable(Slug), {
    description:
      "The client that it belongs to, or null for none. It shows only that client's monitors. Omit it to keep the client, or to take the one whose group it selects.",
  }),
);

export const OwningTeams = Type.Optional(
  Type.Array(Slug, { description: 'The teams that own it. Absent: none.' }),
);
