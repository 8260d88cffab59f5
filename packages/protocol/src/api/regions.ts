/** Adding, changing and removing regions. */
import Type, { type Static } from 'typebox';
import { Nullable, Slug, Strict } from '../schema.ts';
import { RegionResource } from './network.ts';
import { DisplayName } from '../parsing/display-name.ts';

/** Its provider or network: one group has one vote. Default: the region's name. */
const group = Type.Optional(Slug);
/** Of the root key, if it is locked. */
const passphrase = Type.Optional(Type.String({ maxLength: 1_024 }));

const access = {
  /** It checks only the monitors that name it, and may check its own network. */
  private: Type.Optional(Type.Boolean()),
  /** The only team that may use a private region; null for all. */
  team: Type.Optional(Nullable(Slug)),
};

const name = Type.Optional(
  Type.With(Nullable(DisplayName), {
    description: 'Shown beside its id, in any script. Null removes it.',
  }),
);

export const RegionInput = Strict({
  id: Type.Optional(Slug),
  region: Type.Optional(Type.With(Slug, { description: 'The same as `id`.' })),
  name,
  group,
  ...access,
  passphrase,
});
export type RegionInput = Static<typeof RegionInput>;

/** It also takes a whole `RegionResource`, and ignores its status. */
export const RegionReplacement = Strict({
  ...Type.Partial(RegionResource).properties,
  ...RegionInput.properties,
});
export type RegionReplacement = Static<typeof RegionReplacement>;

export const WrittenRegion = Strict({
  ...RegionResource.properties,
  version: Type.Integer({ description: 'Of the key ring.' }),
});
export type WrittenRegion = Static<typeof WrittenRegion>;

/** What is left out stays as it is. */
export const RegionChangeInput = Strict({ name, ...access, passphrase });
export type RegionChangeInput = Static<typeof RegionChangeInput>;

export const RegionRemovalInput = Strict({ passphrase });
export type RegionRemovalInput = Static<typeof RegionRemovalInput>;

export const RegionPlanInput = Strict({
  action: Type.Enum(['add', 'change', 'remove']),
  group,
  ...access,
});
export type RegionPlanInput = Static<typeof RegionPlanInput>;

/** How many voting groups must agree, and how many there are. */
const Quorum = Strict({ required: Type.Integer(), of: Type.Integer() });

/** What a change would do, once the region has an agent. */
export const RegionPlan = Strict({
  /** The quorums that change. */
  quorums: Type.Array(Strict({ before: Quorum, after: Quorum, monitors: Type.Array(Slug) })),
  /** The monitors that name the region. */
  named: Type.Array(Slug),
  /** All of it in sentences. */
  summary: Type.Array(Type.String()),
  /** Why the change would be refused, and what to do first; null if it can be made. */
  refusal: Nullable(Type.String()),
  /** Whether the root must sign it. */
  needsRoot: Type.Boolean(),
});
export type RegionPlan = Static<typeof RegionPlan>;
