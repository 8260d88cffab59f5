/** All monitors at a glance, over one period. */
import Type, { type Static } from 'typebox';
import { Count, Nullable, Slug, Strict, Timestamp } from '../schema.ts';
import { InMaintenanceResource, Planned } from './maintenance.ts';
import { OwnerName } from './owner.ts';
import type { ShownState } from '../monitors/listing.ts';
import { OwningTeams } from '../selectors/selector.ts';
import { QUALIFIERS } from './qualifiers.ts';

export const MonitorUptime = Strict({
  monitor: Slug,
  name: Type.String(),
  type: Type.Optional(Type.String({ examples: ['http'] })),
  address: Type.Optional(Type.String({ description: 'Its URL or host, which `q` searches too.' })),
  port: Type.Optional(Type.Integer({ description: 'The port of a host.' })),
  group: Nullable(Type.String()),
  client: Type.Optional(Slug),
  labels: Type.Record(Type.String(), Type.String()),
  state: Type.Enum(['up', 'degraded', 'partial', 'down', 'unknown', 'pending', 'paused']),
  /** The active window that ends last. */
  inMaintenance: Type.Optional(Nullable(InMaintenanceResource)),
  planned: Planned,
  /** While it is `unknown`: why its regions did not vote, in the words of their agents. */
  unknownReason: Type.Optional(Type.String()),
  /** While it is `partial`: the regions from which it is down. */
  regionsDown: Type.Optional(Type.Array(Slug)),
  /** Share of the measured time in which it was not down; null where nothing was measured. */
  uptime: Nullable(Type.Number({ minimum: 0, maximum: 1 })),
  measuredMs: Count,
  /** The part of the period since the monitor was created, without excluded maintenance. */
  expectedMs: Count,
  downMs: Count,
  ...QUALIFIERS,
  /** The mean of the regions' latest responses; null if unknown. */
  latencyUs: Nullable(Count),
  lastRoundAt: Nullable(Timestamp),
  flapping: Nullable(Strict({ since: Timestamp })),
  /** The owner that manages it as code, or null. */
  owner: Nullable(OwnerName),
  teams: OwningTeams,
});
export type MonitorUptime = Static<typeof MonitorUptime>;

const StateCounts = Strict({
  down: Type.Optional(Count),
  partial: Type.Optional(Count),
  degraded: Type.Optional(Count),
  unknown: Type.Optional(Count),
  maintenance: Type.Optional(Count),
  up: Type.Optional(Count),
  pending: Type.Optional(Count),
  paused: Type.Optional(Count),
} satisfies Record<ShownState, unknown>);
export type StateCounts = Static<typeof StateCounts>;

/** States without a monitor are left out. */
const ListTotals = Strict({
  /** Of all monitors that the caller may see, whatever the filters. */
  all: Strict({ total: Count, states: StateCounts, flapping: Count, silenced: Count }),
  /** Of the matching monitors. */
  states: StateCounts,
  /** With `sort=group`: the groups of the matching monitors, in the order of the list. */
  groups: Type.Optional(Type.Array(Strict({ name: Nullable(Type.String()), states: StateCounts }))),
});
export type ListTotals = Static<typeof ListTotals>;

export const UptimeOverview = Strict({
  from: Timestamp,
  to: Timestamp,
  /** How many monitors match, on all pages. */
  total: Count,
  totals: Type.Optional(ListTotals),
  /** Sorted by id, unless `sort` is given. */
  data: Type.Array(MonitorUptime),
});
export type UptimeOverview = Static<typeof UptimeOverview>;
