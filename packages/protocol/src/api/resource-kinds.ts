/**
 * The resources that a monitors file holds, one description each. The file's schema, export, the
 * difference in a plan and the audit entry follow from it. The coordinator adds how each is stored.
 */
import type { Static, TSchema } from 'typebox';
import { Channel, ChannelInput, channelParser } from '../channel-definitions/channel.ts';
import { CHANNEL_KINDS } from '../channel-definitions/index.ts';
import {
  MaintenanceInput,
  writtenMaintenance,
  type MaintenanceWindow,
} from '../resources/maintenance.ts';
import { Monitor } from '../monitors/monitor.ts';
import {
  RoutingInput,
  RoutingResource,
  completeRouting,
  routingInputParser,
  writtenRouting,
  type Routing,
} from '../resources/routing.ts';
import { SloInput, completeSlo, sloInputParser, type Slo } from '../resources/slo.ts';
import { selectsMonitors } from '../selectors/selection.ts';
import { StatusPage } from '../resources/status-page.ts';
import { pickBy } from '../values/objects.ts';
import { writtenInFull, writtenMonitor } from '../monitors/written-monitor.ts';
import { writtenSlo } from '../resources/written-slo.ts';
import { FiledMonitor } from '../monitors/filed-monitor.ts';
import { ClientInput, ClientResource, type Client } from './clients.ts';
import { MaintenanceResource } from './maintenance.ts';
import { MonitorResource } from './monitors.ts';
import type { PlanInput } from './plan.ts';
import { SloResource } from './slos.ts';
import type { Scope } from './tokens.ts';
import {
  FiledPersonalChannel,
  ListedPersonalChannel,
  ListedRotation,
  Rotation,
} from './on-call.ts';
import { Source, SourceResource, parseSource } from './sources.ts';
import { mapMembers } from '../check-definitions/composite.ts';
import type { Selector } from '../selectors/selector.ts';
import { NamedSlaInput, NamedSlaResource, Sla, SlaResource, type NamedSla } from './sla.ts';
import { TeamInput, TeamResource, type Team } from './users.ts';

export interface ResourceKind<Definition = unknown, Shown extends TSchema = TSchema> {
  /** Its name in a plan's answer and in audit actions. */
  readonly name: string;
  /** For messages. */
  readonly singular: string;
  readonly plural: string;
  /** Its key in a monitors file. */
  readonly section: string;
  /** Its key in the body of a plan. */
  readonly planKey: Exclude<
    keyof PlanInput,
    'owner' | 'prune' | 'pruneChannels' | 'takeOver' | 'keepOwners' | 'defaults'
  >;
  /** There is exactly one, so its section is not a list. */
  readonly isSingle?: true;
  /** A file without its section lists none of them. Otherwise such a file leaves them alone. */
  readonly isImplied?: true;
  /** Without an `id`, one takes it from its name. */
  readonly isNamed?: true;
  /**
   * `exclusive`: only its owner applies it. `shared`: every file may apply it, and only its owner
   * prunes it. `none`: it has no owner, and is never pruned.
   */
  readonly ownership: 'exclusive' | 'shared' | 'none';
  readonly scopes: { readonly read: Scope; readonly write: Scope };
  /** The schema of one in a file. */
  readonly input: TSchema;
  /** Throws `input.invalid` for what is wrong with one by itself, if `input` does not say it all. */
  validate?(written: unknown): unknown;
  /** The route that lists them, and the schema of one in its answer. */
  readonly path: string;
  readonly shown: Shown;
  /** Fields of `input` that are confidential, although they take no `secretRef`. */
  readonly sensitive?: readonly string[];
  /** Fields of `shown` with the secret addresses that the server issues. */
  readonly issued?: readonly string[];
  /** Null for one that does not belong in a file. */
  exported(shown: Static<Shown>): Definition | null;
  /** As a file writes it. */
  written(definition: Definition): object;
  /** The form that differences are taken from, if it is not `written`. */
  compared?(definition: Definition): object;
  /** Replaces each of its selectors of monitors. Absent for a kind that has none. */
  mapSelectors?(definition: Definition, map: MapSelector): Definition;
}

/** What routes and commands are made from. A resource that no file holds has only this. */
export type DescribedKind<Definition = unknown, Shown extends TSchema = TSchema> = Omit<
  ResourceKind<Definition, Shown>,
  'name' | 'section' | 'planKey'
>;

type MapSelector = (selector: Selector) => Selector;

export function listSelectors<Definition>(
  kind: ResourceKind<Definition>,
  definition: Definition,
): Selector[] {
  const found: Selector[] = [];
  kind.mapSelectors?.(definition, (selector) => {
    found.push(selector);
    return selector;
  });
  return found;
}

const mapMatches = (route: Routing, map: MapSelector): Routing => ({
  ...route,
  ...(route.match && { match: map(route.match) }),
  ...(route.routes && { routes: route.routes.map((one) => mapMatches(one, map)) }),
});

export const CLIENT_KIND: ResourceKind<Client, typeof ClientResource> = {
  name: 'client',
  singular: 'client',
  plural: 'clients',
  section: 'clients',
  planKey: 'clients',
  isNamed: true,
  ownership: 'exclusive',
  scopes: { read: 'monitors:read', write: 'monitors:write' },
  input: ClientInput,
  path: '/v1/clients',
  shown: ClientResource,
  exported: ({ id, name, selector }) => ({ id, name, ...(selector && { selector }) }),
  written: (client) => client,
  mapSelectors: (client, map) =>
    client.selector ? { ...client, selector: map(client.selector) } : client,
};

export const CHANNEL_KIND: ResourceKind<Channel, typeof Channel> = {
  name: 'channel',
  singular: 'channel',
  plural: 'channels',
  section: 'channels',
  planKey: 'channels',
  isImplied: true,
  ownership: 'shared',
  scopes: { read: 'channels:read', write: 'channels:write' },
  input: ChannelInput,
  validate: (written) => channelParser.parse(written),
  path: '/v1/channels',
  shown: Channel,
  sensitive: CHANNEL_KINDS.flatMap(({ sensitive }) => sensitive),
  exported: (channel) => channel,
  written: (channel) => channel,
  mapSelectors: (channel, map) =>
    channel.only ? { ...channel, only: map(channel.only) } : channel,
};

export const PERSONAL_CHANNEL_KIND: ResourceKind<
  FiledPersonalChannel,
  typeof ListedPersonalChannel
> = {
  name: 'personal_channel',
  singular: 'personal channel',
  plural: 'personal channels',
  section: 'personalChannels',
  planKey: 'personalChannels',
  ownership: 'exclusive',
  // Its receiver can acknowledge in the person's name.
  scopes: { read: 'channels:read', write: 'admin' },
  input: FiledPersonalChannel,
  path: '/v1/personal-channels',
  shown: ListedPersonalChannel,
  exported: ({ owner: _owner, ...channel }) => channel,
  written: (channel) => channel,
};

export const ROTATION_KIND: ResourceKind<Rotation, typeof ListedRotation> = {
  name: 'rotation',
  singular: 'rotation',
  plural: 'rotations',
  section: 'rotations',
  planKey: 'rotations',
  ownership: 'exclusive',
  scopes: { read: 'channels:read', write: 'channels:write' },
  input: Rotation,
  path: '/v1/rotations',
  shown: ListedRotation,
  sensitive: ['ical'],
  exported: ({ owner: _owner, ...rotation }) => rotation,
  written: (rotation) => rotation,
};

export const ROUTING_KIND: ResourceKind<Routing, typeof RoutingResource> = {
  name: 'routing',
  singular: 'routing',
  plural: 'routing',
  section: 'routing',
  planKey: 'routing',
  isSingle: true,
  ownership: 'none',
  scopes: { read: 'channels:read', write: 'channels:write' },
  input: RoutingInput,
  validate: (written) => completeRouting(routingInputParser.parse(written)),
  path: '/v1/routing',
  shown: RoutingResource,
  exported: ({ spec: _spec, ...routing }) => (Object.keys(routing).length === 0 ? null : routing),
  written: writtenRouting,
  mapSelectors: mapMatches,
};

export const SOURCE_KIND: ResourceKind<Source, typeof SourceResource> = {
  name: 'source',
  singular: 'source',
  plural: 'sources',
  section: 'sources',
  planKey: 'sources',
  ownership: 'exclusive',
  scopes: { read: 'channels:read', write: 'channels:write' },
  input: Source,
  validate: parseSource,
  path: '/v1/sources',
  shown: SourceResource,
  issued: ['address'],
  exported: (shown) => pickBy(shown, (_value, name) => name in Source.properties) as Source,
  written: (source) => source,
};

export const SLO_KIND: ResourceKind<Slo, typeof SloResource> = {
  name: 'slo',
  singular: 'objective',
  plural: 'objectives',
  section: 'slos',
  planKey: 'slos',
  isImplied: true,
  isNamed: true,
  ownership: 'exclusive',
  scopes: { read: 'monitors:read', write: 'monitors:write' },
  input: SloInput,
  validate: (written) => completeSlo(sloInputParser.parse(written)),
  path: '/v1/slos',
  shown: SloResource,
  // The SLO of one monitor has no selector, and is written with that monitor.
  exported: ({ selector, ...slo }) => selector && { ...slo, selector },
  written: writtenSlo,
  mapSelectors: (slo, map) => ({ ...slo, selector: map(slo.selector) }),
};

export const MAINTENANCE_KIND: ResourceKind<MaintenanceWindow, typeof MaintenanceResource> = {
  name: 'maintenance',
  singular: 'window of maintenance',
  plural: 'maintenance windows',
  section: 'maintenance',
  planKey: 'maintenance',
  isImplied: true,
  ownership: 'exclusive',
  scopes: { read: 'maintenance:read', write: 'maintenance:write' },
  input: MaintenanceInput,
  path: '/v1/maintenance',
  shown: MaintenanceResource,
  // A window with a lease belongs to a running job.
  exported: ({ state, leaseUntil, id, selector, schedule, reason, uptime }) =>
    state === 'over' || leaseUntil !== undefined
      ? null
      : { id, selector, schedule, reason, uptime },
  written: writtenMaintenance,
  mapSelectors: (window, map) => ({ ...window, selector: map(window.selector) }),
};

export const STATUS_PAGE_KIND: ResourceKind<StatusPage, typeof StatusPage> = {
  name: 'status_page',
  singular: 'status page',
  plural: 'status pages',
  section: 'statusPages',
  planKey: 'statusPages',
  ownership: 'exclusive',
  scopes: { read: 'pages:read', write: 'pages:write' },
  input: StatusPage,
  path: '/v1/status-pages',
  shown: StatusPage,
  sensitive: ['password', 'linkKey'],
  exported: (page) => page,
  written: (page) => ({
    ...page,
    groups: page.groups.map(({ select, ...group }) =>
      selectsMonitors(select) ? { ...group, select } : group,
    ),
  }),
  mapSelectors: (page, map) => ({
    ...page,
    groups: page.groups.map((group) =>
      selectsMonitors(group.select) ? { ...group, select: map(group.select) } : group,
    ),
  }),
};

export const NAMED_SLA_KIND: ResourceKind<NamedSla, typeof NamedSlaResource> = {
  name: 'sla',
  singular: 'SLA',
  plural: 'SLAs',
  section: 'slas',
  planKey: 'slas',
  isNamed: true,
  ownership: 'exclusive',
  scopes: { read: 'monitors:read', write: 'monitors:write' },
  input: NamedSlaInput,
  path: '/v1/slas',
  shown: NamedSlaResource,
  exported: ({ id, spec }) => ({ id, ...spec }),
  written: (sla) => sla,
  mapSelectors: (sla, map) => ({ ...sla, selector: map(sla.selector) }),
};

export const MONITOR_KIND: ResourceKind<Monitor, typeof MonitorResource> = {
  name: 'monitor',
  singular: 'monitor',
  plural: 'monitors',
  section: 'monitors',
  planKey: 'monitors',
  isImplied: true,
  isNamed: true,
  ownership: 'exclusive',
  scopes: { read: 'monitors:read', write: 'monitors:write' },
  input: FiledMonitor,
  path: '/v1/monitors',
  shown: MonitorResource,
  issued: ['pingUrl'],
  exported: (shown) => pickBy(shown, (_value, name) => name in Monitor.properties) as Monitor,
  written: writtenMonitor,
  // With its defaults, so that a difference has both values, and shows a default that moves.
  compared: writtenInFull,
  mapSelectors: (monitor, map) => ({
    ...monitor,
    check: mapMembers(monitor.check, map),
    ...(monitor.dependsOn && {
      dependsOn: monitor.dependsOn.map((one) => (typeof one === 'string' ? one : map(one))),
    }),
  }),
};

export const TEAM_KIND: DescribedKind<Team, typeof TeamResource> = {
  singular: 'team',
  plural: 'teams',
  path: '/v1/teams',
  ownership: 'none',
  scopes: { read: 'users:read', write: 'admin' },
  input: TeamInput,
  shown: TeamResource,
  exported: ({ id, name, selector, channels }) => ({ id, name, selector, channels }),
  written: (team) => team,
};

export const SLA_KIND: DescribedKind<Sla, typeof SlaResource> = {
  singular: 'SLA of a monitor',
  plural: 'SLAs',
  path: '/v1/monitors/:id/sla',
  isSingle: true,
  ownership: 'none',
  scopes: { read: 'monitors:read', write: 'monitors:write' },
  input: Sla,
  shown: SlaResource,
  exported: ({ spec }) => spec,
  written: (sla) => sla,
};

/** In the order of a file. */
export const RESOURCE_KINDS: readonly ResourceKind[] = [
  CLIENT_KIND,
  CHANNEL_KIND,
  PERSONAL_CHANNEL_KIND,
  ROTATION_KIND,
  ROUTING_KIND,
  SOURCE_KIND,
  SLO_KIND,
  MAINTENANCE_KIND,
  STATUS_PAGE_KIND,
  NAMED_SLA_KIND,
  MONITOR_KIND,
];
