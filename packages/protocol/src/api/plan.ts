/** Monitors as code: the input and result of plan and apply. */
import Type, { type Static } from 'typebox';
import { ChannelInput } from '../channel-definitions/channel.ts';
import { MaintenanceInput } from '../resources/maintenance.ts';
import { MonitorDefaults, MonitorInput } from '../monitors/monitor-input.ts';
import { RoutingInput } from '../resources/routing.ts';
import { SloInput } from '../resources/slo.ts';
import { PublicPlace, StatusPage } from '../resources/status-page.ts';
import { Count, Nullable, Slug, Strict } from '../schema.ts';
import { InMaintenanceResource } from './maintenance.ts';
import { ClientInput } from './clients.ts';
import { OwnerName } from './owner.ts';
import { Problem } from './problem.ts';
import { FiledPersonalChannel, Rotation } from './on-call.ts';
import { NamedSlaInput } from './sla.ts';
import { Source } from './sources.ts';
import { GapResource } from './gaps.ts';
import { Replay } from './replay.ts';

/** Used if an apply names no owner. */
export const DEFAULT_OWNER: OwnerName = 'default';

export const PlanInput = Strict({
  owner: Type.Optional(OwnerName),
  prune: Type.Optional(
    Type.Boolean({
      description: 'Delete what this owner applied earlier and is missing here. Needs `owner`.',
    }),
  ),
  pruneChannels: Type.Optional(
    Type.Boolean({ description: 'The same for channels, which `prune` leaves. Needs `owner`.' }),
  ),
  takeOver: Type.Optional(
    Type.Boolean({ description: 'Also write what another owner has applied.' }),
  ),
  keepOwners: Type.Optional(
    Type.Boolean({
      description: 'Also write what another owner has applied, and leave it theirs.',
    }),
  ),
  defaults: Type.Optional(MonitorDefaults),
  clients: Type.Optional(
    Type.Array(ClientInput, { description: 'Clients. Omit to leave them unchanged.' }),
  ),
  channels: Type.Optional(Type.Array(ChannelInput)),
  personalChannels: Type.Optional(
    Type.Array(FiledPersonalChannel, {
      description: "People's channels. Omit to leave them unchanged.",
    }),
  ),
  rotations: Type.Optional(
    Type.Array(Rotation, { description: 'On-call rotations. Omit to leave them unchanged.' }),
  ),
  routing: Type.Optional(RoutingInput),
  sources: Type.Optional(
    Type.Array(Source, { description: 'Sources of alerts. Omit to leave them unchanged.' }),
  ),
  slos: Type.Optional(
    Type.Array(SloInput, {
      description: 'SLOs over several monitors. Omit to leave them unchanged.',
    }),
  ),
  maintenance: Type.Optional(
    Type.Array(MaintenanceInput, {
      description: 'Maintenance windows. Omit to leave them unchanged.',
    }),
  ),
  statusPages: Type.Optional(
    Type.Array(StatusPage, { description: 'Status pages. Omit to leave them unchanged.' }),
  ),
  slas: Type.Optional(
    Type.Array(NamedSlaInput, {
      description: 'SLAs and monthly reports. Omit to leave them unchanged.',
    }),
  ),
  monitors: Type.Array(MonitorInput),
});
export type PlanInput = Static<typeof PlanInput>;

export const FieldChange = Strict({
  field: Type.String({ examples: ['http.maxRedirects'] }),
  before: Type.Optional(Type.Unknown({ description: 'Absent if the field is added.' })),
  after: Type.Optional(Type.Unknown({ description: 'Absent if the field is removed.' })),
  hidden: Type.Optional(
    Type.Boolean({ description: 'The values may be secret, and are left out.' }),
  ),
});
export type FieldChange = Static<typeof FieldChange>;

const Action = Type.Enum(['create', 'update', 'unchanged', 'delete']);
const Fields = Type.Array(FieldChange, { description: 'The fields that change.' });

const NotCompared = Type.Optional(
  Type.Array(Type.String(), {
    description:
      'In a plan, the fields that may differ although `fields` omits them: secrets, or `*` for a ' +
      'resource that the token may not read. The action is then `update`.',
  }),
);

export const SloChange = Strict({
  id: Slug,
  action: Action,
  /** Only if an existing SLO changes its owner. */
  previousOwner: Type.Optional(Nullable(OwnerName)),
  fields: Type.Optional(Fields),
  notCompared: NotCompared,
});
export type SloChange = Static<typeof SloChange>;

export const MonitorChange = Strict({
  id: Slug,
  action: Action,
  previousOwner: Nullable(OwnerName),
  fields: Type.Optional(Fields),
  notCompared: NotCompared,
});
export type MonitorChange = Static<typeof MonitorChange>;

const ResourceChange = Strict({
  kind: Type.String({ examples: ['channel', 'routing', 'maintenance', 'status_page'] }),
  ...MonitorChange.properties,
  fields: Fields,
});
export type ResourceChange = Static<typeof ResourceChange>;

export const MAX_PUBLISHED_NAMED = 100;

/** Monitors that a status page begins to show, or shows to more people. */
export const Published = Strict({
  page: Slug,
  ...Type.Pick(PublicPlace, ['title', 'access', 'evidence', 'notifies']).properties,
  count: Count,
  /** The first of them, by id. */
  monitors: Type.Array(Slug, { maxItems: MAX_PUBLISHED_NAMED }),
});
export type Published = Static<typeof Published>;

export const MAX_OFFERED_NAMED = 10;

/** A stricter judgement that stays off for stored monitors, because the file does not name it under `strict`. */
export const Offer = Strict({
  judgement: Type.String({ examples: ['wholeBody'] }),
  meaning: Type.String(),
  count: Count,
  /** The first of them. */
  monitors: Type.Array(Slug, { maxItems: MAX_OFFERED_NAMED }),
});
export type Offer = Static<typeof Offer>;

/** Changes are in file order, followed by deletions by id. */
export const PlanResult = Strict({
  owner: OwnerName,
  changes: Type.Array(MonitorChange),
  /** Absent if the input has no `slos`. */
  slos: Type.Optional(Type.Array(SloChange)),
  /** Those of all other sections; absent if there are none. */
  resources: Type.Optional(Type.Array(ResourceChange)),
  /** Absent if nothing goes public. */
  published: Type.Optional(Type.Array(Published)),
  /** Absent if there are none. */
  offers: Type.Optional(Type.Array(Offer)),
  /** The gaps that it opens, and what it takes away; absent if there are none. */
  gaps: Type.Optional(Type.Array(GapResource)),
  /** What the file's composites, dependencies, rotations and personal channels mean for who is paged. */
  pagingNotes: Type.Optional(Type.Array(Type.String())),
  /** In a plan: what its edits would have done to past pages; absent if none affects paging. */
  replay: Type.Optional(Replay),
  /** After an apply, the running windows of its owner and its monitors; absent if there are none. */
  inMaintenance: Type.Optional(Type.Array(InMaintenanceResource)),
});
export type PlanResult = Static<typeof PlanResult>;

/** A progress line of an apply. */
export const ApplyEvent = Type.Union([
  Strict({
    type: Type.Literal('apply.progress'),
    step: Type.Enum(['checked', 'written']),
    /** Monitors so far. */
    done: Count,
  }),
  Strict({ type: Type.Literal('apply.changes'), changes: Type.Array(MonitorChange) }),
  Strict({
    type: Type.Literal('apply.done'),
    owner: OwnerName,
    slos: Type.Optional(Type.Array(SloChange)),
    resources: Type.Optional(Type.Array(ResourceChange)),
    published: Type.Optional(Type.Array(Published)),
    offers: PlanResult.properties.offers,
    gaps: PlanResult.properties.gaps,
    pagingNotes: PlanResult.properties.pagingNotes,
    inMaintenance: PlanResult.properties.inMaintenance,
  }),
  /** Nothing was changed. */
  Strict({ type: Type.Literal('apply.failed'), problem: Problem }),
]);
export type ApplyEvent = Static<typeof ApplyEvent>;
