/** Gives the monitors, status pages, SLAs and limited channels of a file their clients. */
import {
  CHANNEL_KIND,
  CLIENT_KIND,
  MONITOR_KIND,
  NAMED_SLA_KIND,
  STATUS_PAGE_KIND,
  listSelectors,
  type Client,
  type OfClient,
  type ResourceChange,
  type ResourceKind,
} from '@trustmonitor/protocol';
import {
  describeOutlet,
  nameKey,
  readAssignment,
  withOwner,
  type Assignment,
} from '../../platform/clients/index.ts';
import { differenceOf, type Applying, type Section } from '../../platform/resources/index.ts';
import { listSome } from '../../platform/runtime/text.ts';
import type { Queryable } from '../../platform/store/database.ts';
import type { OutletKey } from '../../platform/store/outlets-table.ts';
import type { TeamMonitor } from '../../platform/store/selectable-table.ts';
import type { Reach } from '../../platform/teams/index.ts';
import type { PreparedMonitor } from '../monitors/monitor-secrets.ts';

type Item = OfClient & { readonly id: string };

const OUTLET_KINDS: readonly ResourceKind[] = [CHANNEL_KIND, STATUS_PAGE_KIND, NAMED_SLA_KIND];

const nameOutlet = ({ name }: ResourceKind, { id }: Item) => `${name}/${id}` as OutletKey;

/** Completes the items of the sections. `placed` are the file's monitors with their teams. Throws `input.invalid`. */
export async function assignClients<By extends Applying>(
  db: Queryable,
  sections: readonly Section<By>[],
  placed: readonly TeamMonitor[],
  reach: Reach,
): Promise<Assignment> {
  const find = (kind: ResourceKind) => sections.find((section) => section.kind === kind);
  const written = OUTLET_KINDS.flatMap((kind) =>
    ((find(kind)?.prepared ?? []) as Item[]).map((item, i) => {
      const selectors = listSelectors(kind, item);
      const outlet = describeOutlet(
        nameOutlet(kind, item),
        item,
        selectors,
        `/${kind.planKey}/${i}/client`,
      );
      return { outlet, isShared: kind === CHANNEL_KIND && selectors.length === 0 };
    }),
  );
  const assignment = await readAssignment(db, {
    isFile: true,
    clients: (find(CLIENT_KIND)?.prepared ?? []) as Client[],
    monitors: placed.map((one, i) => ({ ...one, where: `/monitors/${i}/client` })),
    outlets: written.flatMap(({ outlet, isShared }) => (isShared ? [] : outlet)),
    pruned: new Set([
      ...sections.flatMap(({ kind, pruned }) => pruned.map((id) => `${kind.name}/${id}`)),
      ...written.flatMap(({ outlet, isShared }) => (isShared ? outlet.key : [])),
    ]),
    mayWrite: (monitor) => reach.has({ teams: monitor.teams ?? [] }),
  });
  for (const kind of OUTLET_KINDS) {
    find(kind)?.assign((item) =>
      withOwner(item as Item, assignment.outlets.get(nameOutlet(kind, item as Item)) ?? null),
    );
  }
  find(MONITOR_KIND)?.assign((item) => {
    const { definition } = item as PreparedMonitor;
    return {
      ...(item as PreparedMonitor),
      definition: withOwner(definition, assignment.monitors.get(definition.id) ?? null),
    };
  });
  return assignment;
}

/** For a plan: the clients that the file does not list, and still creates, renames or ends. */
export function listImplied(assignment: Assignment): ResourceChange[] {
  const common = { kind: CLIENT_KIND.name, previousOwner: null };
  const written = assignment.implied.map(({ before, after }): ResourceChange => ({
    ...common,
    id: after.id,
    action: before === null ? 'create' : 'update',
    fields: differenceOf(CLIENT_KIND, before && { definition: before }, { definition: after }),
  }));
  const ended = assignment
    .listEnded()
    .map((id): ResourceChange => ({ ...common, id, action: 'delete', fields: [] }));
  return [...written, ...ended];
}

export const noteLeftOut = (assignment: Assignment): string[] =>
  assignment
    .listLeftOut()
    .map(
      ({ key, client, monitors }) =>
        `The ${nameKey(key)} belongs to the client ${client}, so it leaves out ${listSome(monitors)}.`,
    );
