/** The monitors and settings as a file would leave them. A plan may not write, so they are put together here. */
import { isDeepStrictEqual } from 'node:util';
import {
  CHANNEL_KIND,
  MONITOR_KIND,
  PERSONAL_CHANNEL_KIND,
  ROTATION_KIND,
  ROUTING_KIND,
  SLO_KIND,
  SOURCE_KIND,
  STATUS_PAGE_KIND,
  completeSource,
  isSelected,
  type Channel,
  type FiledPersonalChannel,
  type Monitor,
  type ResourceKind,
  type Rotation,
  type Routing,
  type Slo,
  type Source,
  type StatusPage,
} from '@trustmonitor/protocol';
import {
  selectStoredRouting,
  withOtherEscalations,
} from '../../notifying/routing/filed-escalations.ts';
import { selectRoutedMonitors } from '../../notifying/coverage/coverage-table.ts';
import { noteLostChannels } from '../../notifying/coverage/lost-channels.ts';
import { noteUnpaged } from '../../notifying/coverage/own-paging.ts';
import {
  noteHandovers,
  writePlanNotes,
  type PlannedMonitor,
} from '../../notifying/coverage/plan-notes.ts';
import { readSettings, withTree, type Settings } from '../../notifying/coverage/settings.ts';
import {
  personalId,
  storedChannelsOf,
  withChannels,
  type Person,
} from '../../recipients/on-call/people.ts';
import { readPersonalChannel } from '../../recipients/on-call/personal-input.ts';
import type { StoredRotation } from '../../recipients/on-call/rotations-table.ts';
import { claimSlo } from '../../alerting/slo/write.ts';
import type { PlanRun } from '../../platform/resources/index.ts';
import {
  isOnlyCarrier,
  selectSealedChannels,
  type StoredChannel,
} from '../../platform/store/channels.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { findTurnOffset } from '../../recipients/on-call/schedule.ts';
import type { PersonalRow } from '../../recipients/on-call/people-table.ts';
import type { Loss } from '../references/loss.ts';
import { REFERRING, type Referrer, type Referrers } from '../references/referrers.ts';
import { readBefore, reviewEdit, withMonitors, type Review } from '../references/review.ts';
import { findRenames } from './renames.ts';
import { foreseeAudiences } from '../references/page-losses.ts';
import { selectSelectable } from '../../platform/store/selectable-table.ts';

/** A prepared file. */
export interface Planned {
  readonly run: PlanRun;
  /** The file's monitors, with the teams that they get. */
  readonly monitors: readonly (Monitor & PlannedMonitor)[];
  /** About those that do not get the id of their name. */
  readonly namesakes: readonly Loss[];
  listItems(kind: ResourceKind): readonly unknown[];
  /** Those that it writes or prunes. */
  listIds(kind: ResourceKind): readonly string[];
}

const SETTINGS: readonly ResourceKind[] = [
  CHANNEL_KIND,
  PERSONAL_CHANNEL_KIND,
  ROTATION_KIND,
  ROUTING_KIND,
  SOURCE_KIND,
  SLO_KIND,
];

export async function foreseeGaps(db: Queryable, plan: Planned): Promise<Review> {
  const isSettled = (kind: ResourceKind): boolean => plan.listIds(kind).length > 0;
  const before = await readBefore(db, {
    monitors: plan.listIds(MONITOR_KIND),
    settings: SETTINGS.some(isSettled),
    referrers: REFERRING.some(({ kind }) => isSettled(kind)),
  });
  const after = {
    ...(await withMonitors(before, plan.monitors, plan.run.owner)),
    settings: before.settings && (await settingsAfter(db, before.settings, plan)),
    referrers: before.referrers && (await referrersAfter(db, before.referrers, plan)),
  };
  const { opened, losses } = await reviewEdit(db, before, after, plan.run.nowMs);
  const renames = await findRenames(db, plan.run, plan.monitors, before);
  return { opened, losses: [...renames, ...plan.namesakes, ...losses] };
}

async function referrersAfter(db: Queryable, was: Referrers, plan: Planned): Promise<Referrers> {
  const all: Referrer[] = [];
  for (const resource of REFERRING) {
    const stored = was.all.filter((one) => one.resource === resource);
    const known = new Set(stored.map(byId));
    const planned: Referrer[] = [];
    // A new one has nothing to lose.
    for (const definition of plan
      .listItems(resource.kind)
      .filter((one) => known.has(resource.idOf(one)))) {
      // A channel that loses its limit selects nothing any more.
      if (resource.kind === CHANNEL_KIND && !(definition as Channel).only) continue;
      const claim = (await resource.references?.claim(db, plan.run.reach, definition)) ?? null;
      planned.push({ resource, id: resource.idOf(definition), definition, claim });
    }
    all.push(...overlay(stored, planned, plan.listIds(resource.kind), byId));
  }
  const pages = plan.listItems(STATUS_PAGE_KIND) as StatusPage[];
  return { ...was, all, audiences: await foreseeAudiences(db, was, pages, plan.run) };
}

/** Also for a file that changes nothing, so that it can be asked after an upgrade. */
export async function foreseePaging(db: Queryable, plan: Planned): Promise<string[]> {
  const { reach, nowMs } = plan.run;
  const hasHolds = plan.monitors.some(({ rule, dependsOn = [] }) => rule ?? dependsOn.length > 0);
  // The monitors of other teams may page them.
  const filed = reach.isLimited ? [] : plan.listItems(PERSONAL_CHANNEL_KIND);
  const emails = (filed as FiledPersonalChannel[]).map(({ person }) => person);
  const hasRotations =
    plan.listItems(ROTATION_KIND).length > 0 && plan.run.may(ROTATION_KIND.scopes.read);
  const reroutes = await mayReroute(db, plan);
  if (!hasHolds && !hasRotations && !reroutes && emails.length === 0) return [];
  const settled = new Set(plan.listIds(MONITOR_KIND));
  const stored = await selectRoutedMonitors(db, null);
  const others = stored.filter((one) => !settled.has(one.id) && reach.has(one));
  const was = await readSettings(db);
  const settings = await settingsAfter(db, was, plan);
  const monitors = [...plan.monitors.map((one) => ({ ...one, owner: plan.run.owner })), ...others];
  return [
    ...(reroutes
      ? await noteLostChannels({ settings: was, monitors: stored }, { settings, monitors }, nowMs)
      : []),
    ...(hasRotations ? noteHandovers(was, settings, nowMs) : []),
    ...(hasHolds ? await writePlanNotes(settings, plan.monitors, others, nowMs) : []),
    ...(await noteUnpaged(emails, settings, monitors, nowMs)),
  ];
}

/** Whether the file has the routing, or changes what routes a stored monitor, and its author may see all channels. */
async function mayReroute(db: Queryable, plan: Planned): Promise<boolean> {
  if (plan.run.reach.isLimited || !plan.run.may(CHANNEL_KIND.scopes.read)) return false;
  if (plan.listItems(ROUTING_KIND).length > 0) return true;
  const planned = new Map(plan.monitors.map((one) => [one.id, one]));
  const routeOf = (one: PlannedMonitor | undefined) => [one?.alerts, one?.group, one?.labels];
  return (await selectRoutedMonitors(db, plan.listIds(MONITOR_KIND))).some(
    (one) => !isDeepStrictEqual(routeOf(one), routeOf(planned.get(one.id))),
  );
}

/** A limit that matches no monitor is more often a typing error than a client whose sites are yet to come. */
export async function foreseeEmptyLimits(db: Queryable, plan: Planned): Promise<string[]> {
  const limited = (plan.listItems(CHANNEL_KIND) as Channel[]).flatMap(({ id, only }) =>
    only === undefined ? [] : { id, only },
  );
  if (limited.length === 0) return [];
  const settled = new Set(plan.listIds(MONITOR_KIND));
  const others = (await selectSelectable(db)).filter(
    (one) => !settled.has(one.id) && plan.run.reach.has(one),
  );
  const all = [...plan.monitors, ...others];
  return limited
    .filter(({ only }) => !all.some((one) => isSelected(one, only)))
    .map(({ id }) => `The channel ${id} gets no alerts, because its \`only\` matches no monitor.`);
}

/** The planned ones in place of those that the file settles. */
function overlay<T>(
  stored: readonly T[],
  planned: readonly T[],
  settled: readonly string[],
  idOf: (one: T) => string,
): T[] {
  const written = new Map(planned.map((one) => [idOf(one), one]));
  const [known, gone] = [new Set(stored.map(idOf)), new Set(settled)];
  return [
    ...stored.flatMap((one) => written.get(idOf(one)) ?? (gone.has(idOf(one)) ? [] : [one])),
    ...planned.filter((one) => !known.has(idOf(one))),
  ];
}

const byId = ({ id }: { readonly id: string }): string => id;
const byDefinition = ({ definition }: { readonly definition: { readonly id: string } }): string =>
  definition.id;

export async function settingsAfter(
  db: Queryable,
  was: Settings,
  plan: Planned,
): Promise<Settings> {
  const { known } = was;
  const shared = await channelsAfter(db, plan);
  const rows = known.people.flatMap((person) => person.rows);
  const people = known.people.map((person) => personAfter(person, rows, shared, plan));
  const rotations = (plan.listItems(ROTATION_KIND) as Rotation[]).map((definition) =>
    rotationAfter(definition, known.rotations, plan.run),
  );
  const slos = [];
  for (const definition of plan.listItems(SLO_KIND) as Slo[]) {
    slos.push({ definition, claim: await claimSlo(db, plan.run.reach, definition) });
  }
  const [routing] = plan.listItems(ROUTING_KIND) as { readonly definition: Routing }[];
  const sources = (plan.listItems(SOURCE_KIND) as Source[]).map((source) =>
    completeSource(source, was.sources.find(({ id }) => id === source.id) ?? null),
  );
  const mailing = (plan.listItems(STATUS_PAGE_KIND) as StatusPage[]).flatMap(({ id, updates }) =>
    updates?.channel === undefined ? [] : { id, channel: updates.channel },
  );
  return withTree(db, {
    known: {
      ...known,
      people,
      personal: storedChannelsOf(people),
      channels: shared
        .filter((one) => !isOnlyCarrier(one))
        .map(({ definition: { id, type } }) => {
          const receiver = known.channels.find((one) => one.id === id)?.receiver ?? null;
          return { id, type, receiver };
        }),
      rotations: overlay(known.rotations, rotations, plan.listIds(ROTATION_KIND), byDefinition),
    },
    routing:
      routing === undefined
        ? was.routing
        : withOtherEscalations(routing.definition, await selectStoredRouting(db)),
    slos: overlay(was.slos, slos, plan.listIds(SLO_KIND), byDefinition),
    sources: overlay(was.sources, sources, plan.listIds(SOURCE_KIND), byId),
    mailingPages: overlay(was.mailingPages, mailing, plan.listIds(STATUS_PAGE_KIND), byId),
  });
}

/** Only a channel's id, its type and whether it has a recipient affect routing, so its other fields are not completed. */
async function channelsAfter(db: Queryable, plan: Planned): Promise<StoredChannel[]> {
  const stored = await selectSealedChannels(db);
  const planned = (plan.listItems(CHANNEL_KIND) as Channel[])
    .filter(({ only }) => !only)
    .map(
      (input) =>
        stored.find(
          ({ definition }) =>
            definition.id === input.id &&
            definition.type === input.type &&
            isOnlyCarrier({ definition }) === isOnlyCarrier({ definition: input }),
        ) ?? {
          definition: input,
          sealedSecrets: {},
        },
    );
  return overlay(stored, planned, plan.listIds(CHANNEL_KIND), byDefinition);
}

function personAfter(
  person: Person,
  all: readonly PersonalRow[],
  shared: readonly StoredChannel[],
  plan: Planned,
): Person {
  const settled = plan.listIds(PERSONAL_CHANNEL_KIND);
  const { box, channels } = plan.run;
  const filed = (plan.listItems(PERSONAL_CHANNEL_KIND) as FiledPersonalChannel[])
    .filter((item) => item.person === person.email)
    .map((item) => {
      const stored = all.find((row) => row.filed?.id === item.id) ?? null;
      return {
        id: stored?.id ?? personalId(person, item.id),
        ...readPersonalChannel(item, stored, box, channels),
        filed: stored?.filed ?? { id: item.id, owner: plan.run.owner },
      };
    });
  const kept = person.rows.filter((row) => row.filed === null || !settled.includes(row.filed.id));
  const rows = [...kept, ...filed].toSorted((a, b) => a.afterMs - b.afterMs);
  return withChannels({ ...person, rows }, shared);
}

function rotationAfter(
  definition: Rotation,
  all: readonly StoredRotation[],
  { owner, nowMs }: PlanRun,
): StoredRotation {
  const stored = all.find((one) => one.definition.id === definition.id);
  const unread = { events: [], skipped: [], error: null };
  if (stored === undefined) {
    return {
      definition,
      owner,
      isPublicOnly: false,
      turnOffset: 0,
      overrides: [],
      removed: [],
      ...unread,
    };
  }
  const turnOffset = findTurnOffset(stored, definition, nowMs);
  return {
    ...stored,
    definition,
    turnOffset,
    ...(stored.definition.ical !== definition.ical && unread),
  };
}
