/** A whole monitors file: validated, then previewed or applied. */
import {
  CHANNEL_KIND,
  decodeCheck,
  MONITOR_KIND,
  RESOURCE_KINDS,
  SLO_KIND,
  STATUS_PAGE_KIND,
  MAINTENANCE_KIND,
  type Published,
  type ResourceKind,
  type StatusPage,
  type FieldError,
  type MonitorChange,
  type Offer,
  type PlanInput,
  type PlanResult,
  type Replay,
  type ResourceChange,
  type Scope,
  type SloChange,
  type MaintenanceWindow,
} from '@trustmonitor/protocol';
import { CHANNELS, limitToClient } from '../../recipients/channels/resource.ts';
import { recordFiledEscalations } from '../../notifying/routing/filed-escalations.ts';
import { ROUTING } from '../../notifying/routing/routing.ts';
import { WINDOWS } from '../../history/maintenance/resource.ts';
import { withStableIds } from '../../history/maintenance/stable-ids.ts';
import { foreseeExtensions, type Change } from '../../history/maintenance/windows.ts';
import { withEarlierIds } from '../monitors/earlier-ids.ts';
import { listOffers, withKeptJudgements } from '../monitors/kept-judgements.ts';
import type { Writer } from '../monitors/monitors.ts';
import { MONITORS } from '../monitors/resource.ts';
import {
  Section,
  ownerOf,
  prunes,
  requireNoFaults,
  type AnyResource,
  type Applying,
  type PlanRun,
} from '../../platform/resources/index.ts';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import { SLOS } from '../../alerting/slo/resource.ts';
import { lock, shareLock } from '../../platform/store/advisory-locks.ts';
import { selectChannels, selectChannelsOwned } from '../../platform/store/channels.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { STATUS_PAGES } from '../../publishing/status-pages/definitions/resource.ts';
import { NAMED_SLAS } from '../../publishing/sla/resource.ts';
import { ROTATIONS } from '../../recipients/on-call/resource.ts';
import { PERSONAL_CHANNELS } from '../../recipients/on-call/filed-channels.ts';
import { selectSelectable, type TeamMonitor } from '../../platform/store/selectable-table.ts';
import type { PreparedMonitor } from '../monitors/monitor-secrets.ts';
import { publishedBy } from '../../publishing/status-pages/definitions/published.ts';
import {
  selectPageRules,
  confinePage,
} from '../../publishing/status-pages/tables/status-pages-table.ts';
import { placeMonitors, requireOwnRegions } from '../../platform/teams/index.ts';
import { claimPage } from '../../publishing/status-pages/definitions/teams.ts';
import { SOURCES } from '../../alerting/sources/resource.ts';
import { withNamesakeIds } from '../monitors/namesake-ids.ts';
import type { Review } from '../references/review.ts';
import { CLIENTS, storeAssignment, type Assignment } from '../../platform/clients/index.ts';
import { assignClients, listImplied, noteLeftOut } from './assign-clients.ts';
import { foreseeEmptyLimits, foreseeGaps, foreseePaging, type Planned } from './foresee.ts';
import { foreseeLargeSlas } from './large-slas.ts';
import { foreseePageFaults } from './page-notes.ts';
import { replayPlan, noteConfirmation } from './replay-plan.ts';
import { noteWordings } from './wording-notes.ts';

type By = Applying & Change & Writer & { readonly apiUrl: string };

/** In the order of their locks, in which each also follows those that it may name. */
export const RESOURCES: readonly AnyResource<By>[] = [
  CLIENTS,
  CHANNELS,
  PERSONAL_CHANNELS,
  ROTATIONS,
  ROUTING,
  SOURCES,
  MONITORS,
  WINDOWS,
  SLOS,
  STATUS_PAGES,
  NAMED_SLAS,
];

/** Called with the number of monitors done so far. */
type Progress = (done: number) => void;
const ignore: Progress = () => undefined;

/** The scopes for what the file lists. Pruning asks for its own once it finds something. */
export function scopesToApply(body: PlanInput): Scope[] {
  const listed = RESOURCE_KINDS.filter(({ planKey }) => [body[planKey] ?? []].flat().length > 0);
  return listed.map(({ scopes }) => scopes.write);
}

export class Plan {
  #run: PlanRun;
  #offers: Offer[] = [];
  #namesakes: Planned['namesakes'] = [];
  /** The file's monitors, with the teams that they get. */
  #placed: readonly TeamMonitor[] = [];
  #assignment: Assignment | null = null;
  readonly #sections: readonly Section<By>[];

  private constructor(run: PlanRun) {
    this.#run = run;
    const present = RESOURCES.filter(({ kind }) => run.body[kind.planKey] !== undefined);
    this.#sections = present.map((resource) => new Section(resource));
  }

  /** Throws one `input.invalid` with the errors of all sections; then for another owner's resources. */
  static async prepare(
    db: Queryable,
    written: PlanInput,
    parts: Omit<PlanRun, 'body' | 'owner' | 'channels'>,
    onChecked = ignore,
  ): Promise<Plan> {
    const identified = await withNamesakeIds(db, await withEarlierIds(db, written), parts.reach);
    const body = await withKeptJudgements(db, identified.body);
    const named = { body, owner: ownerOf(written) };
    const asked = { ...named, body: await withStableIds(db, named, parts.nowMs) };
    const run = { ...parts, ...asked, channels: await channelsAfter(db, asked) };
    const plan = new Plan(run);
    let faults: FieldError[] = [];
    for (const section of plan.#sections) {
      const progress = section.kind === MONITOR_KIND ? onChecked : ignore;
      faults = faults.concat(await section.prepare(db, run, progress));
    }
    const listed = plan
      .#listItems<PreparedMonitor>(MONITOR_KIND)
      .map(({ definition }) => definition);
    const placed = await placeMonitors(db, run.reach, listed);
    plan.#placed = placed;
    plan.#run = { ...run, reach: run.reach.withPlanned(plan.#placed) };
    // Before the faults, which may say something about what is stored.
    for (const section of plan.#sections) await section.requireWithin(db, plan.#run);
    requireNoFaults(faults);
    await requireOwnRegions(db, run.reach, placed);
    for (const section of plan.#sections) section.requireOwn();
    plan.#assignment = await assignClients(db, plan.#sections, placed, run.reach);
    plan.#offers = listOffers(written, listed);
    plan.#namesakes = identified.notes;
    return plan;
  }

  get body(): PlanInput {
    return this.#run.body;
  }

  /** What `apply` would answer or throw. */
  async preview(db: Queryable): Promise<PlanResult> {
    const changes: ResourceChange[][] = [];
    for (const section of this.#sections) changes.push(await section.plan(db, this.#run));
    await this.#requireUnused(db);
    return this.#resultOf(changes.flat(), await this.#published(db));
  }

  /** Roll back after any error. */
  async apply(tx: Queryable, by: By, onWritten: Progress): Promise<PlanResult> {
    // Keeps the channels that the plan names from being deleted, and pruned ones from being named.
    const isExclusive =
      RESOURCES.some((one) => one.locksRecipients && this.#sectionOf(one.kind)) ||
      prunes(this.#run, CHANNEL_KIND) ||
      (this.#assignment?.implied.length ?? 0) > 0;
    await (isExclusive ? lock : shareLock)(tx, 'telling');
    const run = { ...this.#run, channels: await channelsAfter(tx, this.#run) };
    // Again, because another write may have added a client meanwhile.
    this.#assignment = await assignClients(tx, this.#sections, this.#placed, run.reach);
    const published = await this.#published(tx);
    await storeAssignment(tx, this.#assignment, by.actor);
    const changes: ResourceChange[][] = [];
    for (const section of this.#sections) {
      const progress = section.kind === MONITOR_KIND ? onWritten : ignore;
      changes.push(await section.apply(tx, run, by, progress));
    }
    if (run.body.routing !== undefined) await recordFiledEscalations(tx, run.body.routing);
    await this.#requireUnused(tx);
    return this.#resultOf(changes.flat(), published);
  }

  /** What the file would take away. Call it outside the apply's locks. */
  async foreseeGaps(db: Queryable): Promise<Review> {
    return foreseeGaps(db, await this.#describe());
  }

  async foreseePaging(db: Queryable): Promise<string[]> {
    const windows = this.#run.may(MAINTENANCE_KIND.scopes.read)
      ? this.#listItems<MaintenanceWindow>(MAINTENANCE_KIND)
      : [];
    const planned = await this.#describe();
    return [
      ...(await foreseePaging(db, planned)),
      ...(await foreseeEmptyLimits(db, planned)),
      ...(this.#assignment === null ? [] : noteLeftOut(this.#assignment)),
      ...(await foreseeLargeSlas(db, planned)),
      ...(await foreseePageFaults(db, planned)),
      ...noteWordings(planned),
      ...(await foreseeExtensions(db, windows, this.#run.nowMs)),
    ];
  }

  /** What the file would have done to past pages. `result` is its preview. */
  async replay(db: Queryable, result: PlanResult, days: number): Promise<Replay | null> {
    return replayPlan(db, await this.#describe(), result, days);
  }

  async noteConfirmation(db: Queryable, result: PlanResult): Promise<string[]> {
    return noteConfirmation(db, await this.#describe(), result);
  }

  async #describe(): Promise<Planned> {
    const listed = this.#listItems<PreparedMonitor>(MONITOR_KIND);
    const teams = new Map(this.#placed.map((one) => [one.id, one.teams]));
    return {
      run: this.#run,
      namesakes: this.#namesakes,
      monitors: await mapInSlices(listed, ({ definition }) => ({
        ...definition,
        rule: decodeCheck(definition.check).rule ?? null,
        teams: teams.get(definition.id) ?? [],
      })),
      listItems: (kind) => this.#listItems(kind),
      listIds: (kind) => this.#sectionOf(kind)?.ids ?? [],
    };
  }

  async #requireUnused(db: Queryable): Promise<void> {
    const settled = new Map(this.#sections.map(({ kind, ids }) => [kind.name, new Set(ids)]));
    const settles = (kind: string, id: string) => settled.get(kind)?.has(id) === true;
    for (const section of this.#sections) await section.requireUnused(db, settles, this.#run.reach);
  }

  #sectionOf(kind: ResourceKind): Section<By> | undefined {
    return this.#sections.find((section) => section.kind === kind);
  }

  #listItems<Item>(kind: ResourceKind): Item[] {
    return (this.#sectionOf(kind)?.items ?? []) as Item[];
  }

  /** Those that the plan neither writes nor prunes. */
  #keepUntouched<T extends { readonly id: string }>(kind: ResourceKind, stored: readonly T[]): T[] {
    const settled = new Set(this.#sectionOf(kind)?.ids);
    return stored.filter(({ id }) => !settled.has(id));
  }

  /** Call before anything is written. */
  async #published(db: Queryable): Promise<Published[]> {
    const pages = await selectPageRules(db);
    const pagesAfter = this.#keepUntouched(STATUS_PAGE_KIND, pages);
    for (const page of this.#listItems<StatusPage>(STATUS_PAGE_KIND)) {
      pagesAfter.push(confinePage(page, await claimPage(db, this.#run.reach, page)));
    }
    if (pagesAfter.length === 0) return [];
    const monitors = await selectSelectable(db);
    const assigned = this.#assignment?.monitors;
    return publishedBy(
      { pages, monitors },
      {
        pages: pagesAfter,
        monitors: [...this.#keepUntouched(MONITOR_KIND, monitors), ...this.#placed].map((one) =>
          assigned?.has(one.id) ? { ...one, client: assigned.get(one.id) ?? null } : one,
        ),
      },
    );
  }

  /** Monitors and SLOs have their own lists in the answer. */
  #resultOf(all: readonly ResourceChange[], published: Published[]): PlanResult {
    const { owner, body } = this.#run;
    const changes = all.filter(({ kind }) => kind === MONITOR_KIND.name).map(withoutKind);
    const slos = all
      .filter(({ kind }) => kind === SLO_KIND.name)
      .map(withoutKind)
      .map(({ previousOwner, ...slo }): SloChange =>
        slo.action === 'create' || previousOwner === owner ? slo : { ...slo, previousOwner },
      );
    const resources = [
      ...(this.#assignment === null ? [] : listImplied(this.#assignment)),
      ...all.filter(({ kind }) => ![MONITOR_KIND.name, SLO_KIND.name].includes(kind)),
    ];
    return {
      owner,
      changes,
      ...(body.slos === undefined ? {} : { slos }),
      ...(resources.length === 0 ? {} : { resources }),
      ...(published.length === 0 ? {} : { published }),
      ...(this.#offers.length === 0 ? {} : { offers: this.#offers }),
    };
  }
}

function withoutKind({ kind: _kind, fields, ...change }: ResourceChange): MonitorChange {
  return fields.length === 0 ? change : { ...change, fields };
}

async function channelsAfter(
  db: Queryable,
  plan: Pick<PlanRun, 'body' | 'owner'>,
): Promise<PlanRun['channels']> {
  const listed = (plan.body.channels ?? []).map(limitToClient);
  const ids = listed.map(({ id }) => id);
  const pruned = prunes(plan, CHANNEL_KIND) ? await selectChannelsOwned(db, plan.owner, ids) : [];
  const replaced = new Set([...ids, ...pruned]);
  return [...listed, ...(await selectChannels(db)).filter(({ id }) => !replaced.has(id))];
}
