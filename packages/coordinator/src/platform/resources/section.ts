/**
 * Plans and applies one section of a monitors file, from the description of its resource.
 *
 * A section is first prepared: completed and validated, without locks. A plan then compares it with
 * what is stored. An apply locks it, makes the same comparison, and writes what differs. So the
 * answer of an apply is what it did, and the answer of a plan is what an apply would do.
 */
import {
  TrustMonitorError,
  isTrustMonitorError,
  type FieldError,
  type OwnerName,
  type ResourceChange,
  type ResourceKind,
} from '@trustmonitor/protocol';
import { UNSET_SECRET } from '@trustmonitor/probes/validate';
import { partsOf } from '../runtime/parts.ts';
import { lockById } from '../store/advisory-locks.ts';
import { insertAudits } from '../store/audit.ts';
import type { Queryable } from '../store/database.ts';
import { differenceOf, type View } from './difference.ts';
import { attempt, requireNoFaults } from './faults.ts';
import { mayWrite, ownerAfter, prunes, refusalOf } from './ownership.ts';
import type { AnyResource, AnyStored, Applying, PlanRun, Writing } from './resource.ts';
import { takenId, type Reach } from '../teams/index.ts';
import { mapInSlices } from '../runtime/yield.ts';

/** A resource of the file. */
interface Entry {
  readonly id: string;
  readonly pointer: string;
  readonly item: unknown;
  /** Before `assign` completed it. */
  readonly prepared?: unknown;
}
type Read = Entry & Writing<unknown, AnyStored>;

/** Called with the number of resources done so far. */
type Progress = (done: number) => void;

/** The index in a pointer such as `/monitors/7/url`. */
const positionOf = ({ pointer }: FieldError): number => Number(pointer.split('/')[2]) || 0;

export class Section<By extends Applying> {
  readonly #resource: AnyResource<By>;
  #entries: Entry[] = [];
  #pruned: string[] = [];
  /** Other owners' resources, which the plan may not write. */
  readonly #foreign: Read[] = [];

  constructor(resource: AnyResource<By>) {
    this.#resource = resource;
  }

  get kind(): ResourceKind {
    return this.#resource.kind;
  }

  /** The ids that it writes or prunes. */
  get ids(): string[] {
    return [...this.#listed.ids, ...this.#pruned];
  }

  get pruned(): readonly string[] {
    return this.#pruned;
  }

  /** What the file lists, completed. */
  get items(): unknown[] {
    return this.#listed.items;
  }

  /** What the file lists, without what `assign` has added. */
  get prepared(): unknown[] {
    return this.#entries.map(({ item, prepared = item }) => prepared);
  }

  /** Adds to each item what depends on other sections, in place of what an earlier call has added. */
  assign(complete: (prepared: unknown) => unknown): void {
    this.#entries = this.#entries.map(({ item, prepared = item, ...entry }) => ({
      ...entry,
      prepared,
      item: complete(prepared),
    }));
  }

  get #listed() {
    const [items, ids] = [this.#entries.map(({ item }) => item), this.#entries.map(({ id }) => id)];
    return { items, ids, pruned: this.#pruned };
  }

  /** Returns every error of the section. */
  async prepare(db: Queryable, run: PlanRun, onChecked: Progress): Promise<FieldError[]> {
    const { planKey, isSingle = false } = this.kind;
    const inputs = [run.body[planKey] ?? []].flat();
    const faults: FieldError[] = [];
    const ids = new Set<string>();
    let done = 0;
    for (const part of partsOf([...inputs.entries()])) {
      const completed = await mapInSlices(part, ([i, input]) => {
        const pointer = isSingle ? `/${planKey}` : `/${planKey}/${i}`;
        return attempt(pointer, faults, () => ({ pointer, ...this.#complete(input, ids, run) }));
      });
      const entries = completed.flat();
      const read = await this.#read(db, entries, run, faults);
      this.#foreign.push(...this.#foreignOf(read, run));
      this.#entries.push(...entries);
      onChecked((done += part.length));
    }
    faults.sort((a, b) => positionOf(a) - positionOf(b));
    // This needs every resource, at its position in the plan.
    if (this.#entries.length < inputs.length) return faults;
    this.#pruned = await this.#selectPruned(db, run);
    const whole = (await this.#resource.validateAll?.(db, this.#listed, run)) ?? [];
    return [...faults, ...whole.map((one) => ({ ...one, pointer: `/${planKey}${one.pointer}` }))];
  }

  /** Throws for the other owners' resources that `prepare` found, and names all of them. */
  requireOwn(): void {
    this.#refuse(this.#foreign);
  }

  /** Throws if something that the plan leaves alone needs a resource that it prunes, or as it was. */
  async requireUnused(db: Queryable, settles: (kind: string, id: string) => boolean, reach: Reach) {
    await this.#resource.requireUnnamed?.(db, this.#listed.items, settles);
    if (this.#pruned.length === 0) return;
    await this.#resource.requireUnused?.(db, this.#listed, settles, reach);
  }

  /** Throws `auth.forbidden` if it lists or prunes anything beyond the caller's teams. */
  async requireWithin(db: Queryable, { reach, body, owner }: PlanRun): Promise<void> {
    const { teams, kind } = this.#resource;
    const isEmpty = [body[kind.planKey] ?? []].flat().length + this.#pruned.length === 0;
    if (!reach.isLimited || isEmpty) return;
    const refusal = (message: string, where: string, hint: string) =>
      new TrustMonitorError('auth.forbidden', message, { where, hint });
    if (teams === undefined) {
      const message = `only a role for everything can apply ${kind.plural}`;
      throw refusal(message, `/${kind.planKey}`, 'Leave this section out of the file.');
    }
    const rows = await this.#resource.select(db, this.ids);
    const isOthers = (id: string) =>
      [rows.get(id) ?? []].flat().some((one) => !reach.has(teams.readClaim(one)));
    if (this.#pruned.some(isOthers)) {
      const message = `pruning would delete ${kind.plural} of "${owner}" that are outside your teams`;
      throw refusal(message, '/owner', 'Give the file an owner that only your team uses.');
    }
    for (const { id, pointer, item } of this.#entries) {
      try {
        if (isOthers(id)) throw takenId(id);
        await teams.requireWithin(db, { item, stored: rows.get(id) ?? null }, reach);
      } catch (error) {
        if (!isTrustMonitorError(error, 'auth.forbidden')) throw error;
        throw refusal(
          `${kind.singular} ${id}: ${error.message}`,
          pointer + (error.where ?? ''),
          error.hint ?? '',
        );
      }
    }
  }

  /** Changes in the order of the file, then deletions by id. */
  async plan(db: Queryable, run: PlanRun): Promise<ResourceChange[]> {
    const changes: ResourceChange[] = [];
    for (const part of partsOf(this.#entries)) {
      changes.push(...(await this.#compare(db, part, run)).map(({ change }) => change));
    }
    return [...changes, ...this.#pruned.map((id) => this.#deletion(id, run))];
  }

  /** Returns the same as `plan`. Roll back after any error. */
  async apply(tx: Queryable, run: PlanRun, by: By, onWritten: Progress): Promise<ResourceChange[]> {
    const resource = this.#resource;
    // Serialises plans of one owner, so that neither prunes what the other adds.
    if (this.kind.ownership === 'exclusive') await lockById(tx, 'owner', run.owner);
    this.#pruned = await this.#selectPruned(tx, run);
    if (this.ids.length === 0) return [];
    by.requireScope(this.kind.scopes.write);
    await resource.lock(tx, this.#listed, by, run.reach);
    await this.requireWithin(tx, run);
    // First, since a new resource may need what a pruned one holds, such as a domain.
    const deletions = await this.#prune(tx, run, by);
    const changes: ResourceChange[] = [];
    for (const part of partsOf(this.#entries)) {
      const compared = await this.#compare(tx, part, run);
      const changed = compared.filter(({ change }) => change.action !== 'unchanged');
      if (changed.length > 0) await resource.write(tx, changed, run, by);
      const done = compared.map(({ change }) => change);
      await this.#adopt(tx, done, run, by);
      onWritten(changes.push(...done));
    }
    await resource.finish?.(by);
    return [...changes, ...deletions];
  }

  #complete(input: unknown, ids: Set<string>, run: PlanRun): { id: string; item: unknown } {
    const item = this.#resource.prepare(input, run);
    const id = this.#resource.idOf(item);
    if (ids.has(id)) {
      const message = `two ${this.kind.plural} have the id ${id}`;
      throw new TrustMonitorError('input.invalid', message, { where: '/id' });
    }
    ids.add(id);
    return { id, item };
  }

  async #selectPruned(db: Queryable, run: PlanRun): Promise<string[]> {
    if (!prunes(run, this.kind)) return [];
    const ids = (await this.#resource.selectOwned?.(db, run.owner, this.#listed.ids)) ?? [];
    const { teams } = this.#resource;
    if (teams === undefined || !run.reach.isLimited) return ids;
    // Another team can give its file the same owner, which must not block this one.
    const rows = await this.#resource.select(db, ids);
    return ids.filter((id) => {
      const stored = rows.get(id);
      const claim = stored === undefined ? null : teams.readClaim(stored);
      return claim === null || claim.teams.length === 0 || run.reach.has(claim);
    });
  }

  /** Reads what is stored for the entries, and validates them against it. */
  async #read(db: Queryable, entries: readonly Entry[], run: PlanRun, faults: FieldError[]) {
    const resource = this.#resource;
    const ids = entries.map(({ id }) => id);
    const rows = await resource.select(db, ids);
    const found = await mapInSlices(entries, (entry): Read[] => {
      const read = { ...entry, stored: rows.get(entry.id) ?? null };
      if (read.stored === null && resource.isObsolete?.(entry.item, run) === true) return [];
      attempt(entry.pointer, faults, () => resource.validate?.(read, run));
      return [read];
    });
    return found.flat();
  }

  #foreignOf(read: readonly Read[], run: PlanRun): Read[] {
    return read.filter(({ stored }) => !mayWrite(run, this.kind, stored?.owner ?? null));
  }

  #refuse(foreign: readonly Read[]): void {
    const held = foreign.map(({ id, pointer, stored }) => ({
      id,
      pointer: `${pointer}/id`,
      owner: stored?.owner ?? null,
    }));
    const [first] = held;
    if (first === undefined) return;
    throw this.#resource.refusal?.(first.id, first.pointer, first.owner) ?? refusalOf(held);
  }

  async #compare(db: Queryable, entries: readonly Entry[], run: PlanRun) {
    const faults: FieldError[] = [];
    const read = await this.#read(db, entries, run, faults);
    requireNoFaults(faults);
    this.#refuse(this.#foreignOf(read, run));
    const compared = await mapInSlices(read, (one) => ({
      ...one,
      change: this.#changeOf(one, run),
    }));
    for (const one of compared) {
      if (one.change.action === 'update') await this.#resource.requireChangeable?.(db, one, run);
    }
    return compared;
  }

  #changeOf(read: Read, run: PlanRun): ResourceChange {
    const { id, stored } = read;
    const resource = this.#resource;
    const { kind } = resource;
    const change = { kind: kind.name, id, previousOwner: stored?.owner ?? null };
    if (stored === null) {
      const fields = resource.isNumerous ? [] : differenceOf(kind, null, resource.after(read, run));
      return { ...change, action: 'create', fields };
    }
    // A comparison would show what is stored, or confirm a guess of it.
    if (!run.may(kind.scopes.read))
      return { ...change, action: 'update', fields: [], notCompared: ['*'] };
    const before = resource.before(stored);
    const notCompared = this.#listUncomparable(read.item, before, run);
    const fields = differenceOf(kind, before, resource.after(read, run)).filter(
      ({ field }) => !notCompared.includes(field),
    );
    if (notCompared.length > 0) return { ...change, action: 'update', fields, notCompared };
    return { ...change, action: fields.length === 0 ? 'unchanged' : 'update', fields };
  }

  /** Everybody can see whether a secret is stored, so adding one is a change. */
  #listUncomparable(item: unknown, { definition, hidden }: View<unknown>, run: PlanRun): string[] {
    const given = this.#resource.guesses?.(item) ?? [];
    if (given.length === 0) return [];
    const isUnset = run.isPreview === true && JSON.stringify(item).includes(UNSET_SECRET);
    if (run.may(this.kind.scopes.write) && !isUnset) return [];
    const stored = { ...(definition as object), ...hidden };
    return given.filter((field) => Object.hasOwn(stored, field));
  }

  #deletion(id: string, { owner }: PlanRun): ResourceChange {
    return { kind: this.kind.name, id, action: 'delete', previousOwner: owner, fields: [] };
  }

  /** Skips what was deleted or taken over before it was locked. */
  async #prune(tx: Queryable, run: PlanRun, by: By): Promise<ResourceChange[]> {
    const deletions: ResourceChange[] = [];
    for (const part of partsOf(this.#pruned)) {
      const rows = await this.#resource.select(tx, part);
      const ids = part.filter((id) => rows.get(id)?.owner === run.owner);
      const stored = ids.flatMap((id) => rows.get(id) ?? []);
      await this.#resource.remove?.(tx, stored, run, by);
      deletions.push(...ids.map((id) => this.#deletion(id, run)));
    }
    return deletions;
  }

  async #adopt(tx: Queryable, changes: readonly ResourceChange[], run: PlanRun, { actor }: By) {
    const isMoved = (current: OwnerName | null) => ownerAfter(run, this.kind, current) !== current;
    const moved = changes.filter(({ previousOwner }) => isMoved(previousOwner));
    if (moved.length === 0) return;
    const { owner } = run;
    const ids = moved.map(({ id }) => id);
    await this.#resource.updateOwners?.(tx, ids, owner);
    const action = `${this.kind.name}.owner_changed`;
    const entries = moved.map(({ id: subject, previousOwner }) => ({
      actor,
      action,
      subject,
      detail: { owner, previousOwner },
    }));
    await insertAudits(tx, entries);
  }
}
