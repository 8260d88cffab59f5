/** How the coordinator stores one kind of resource. `section.ts` applies a file's from this, and `single.ts` writes one alone. */
import type {
  Channel,
  FieldError,
  Member,
  OwnerName,
  ResourceKind,
  Scope,
  TrustMonitorError,
  Claim,
} from '@trustmonitor/protocol';
import type { SecretBox } from '../runtime/secret-box.ts';
import type { Actor } from '../store/audit.ts';
import type { Queryable } from '../store/database.ts';
import type { View } from './difference.ts';
import type { Ownership } from './ownership.ts';
import type { Reach } from '../teams/index.ts';

/** One plan or apply, or the write of one resource. */
export interface Run extends Ownership {
  readonly box: SecretBox;
  readonly members: readonly Member[];
  readonly nowMs: number;
  /** The host names of the console. */
  readonly hostnames: readonly string[];
  /** The channels that exist after the apply. */
  readonly channels: readonly Pick<Channel, 'id' | 'type' | 'only'>[];
  /** The monitors that the caller may plan or apply. */
  readonly reach: Reach;
  /** Whether the caller holds the scope, in all of `reach`. */
  readonly may: (scope: Scope) => boolean;
  /** Whether the caller is an admin of everything. */
  readonly isAdmin: boolean;
}

export interface PlanRun extends Run {
  readonly owner: OwnerName;
  /** Nothing is written, so secrets may lack their values. */
  readonly isPreview?: boolean;
}

/** What only an apply has. */
export interface Applying {
  readonly actor: Actor;
  /** Throws `auth.forbidden`. */
  readonly requireScope: (scope: Scope) => void;
}

/** A resource of the file, with what is stored under its id. */
export interface Writing<Item, Stored> {
  readonly item: Item;
  readonly stored: Stored | null;
}

/** One with its client. */
export interface Assigned<Item> {
  readonly item: Item;
  /** Present if that client must be created or renamed first, under the lock on recipients. */
  readonly writeImplied?: (actor: Actor) => Promise<void>;
}

/** A whole section: what the file lists, in its order, and the ids that are pruned. */
interface Listed<Item> {
  readonly items: readonly Item[];
  readonly ids: readonly string[];
  readonly pruned: readonly string[];
}

interface Held<Definition> {
  readonly definition: Definition;
  readonly owner: OwnerName | null;
}

/** One that selects monitors, within the teams that own it. */
export interface Selecting<Definition> {
  readonly definition: Definition;
  readonly claim: Claim | null;
}

/**
 * `Input` is one as the file writes it, `Item` its completed form, and `Stored` its row. `By` is what
 * its writes need. Pointers in errors are relative to the resource, unless a method says otherwise.
 */
export interface Resource<
  Input,
  Item,
  Stored extends Held<unknown>,
  By extends Applying = Applying,
> {
  readonly kind: ResourceKind<Stored['definition']>;
  /** There can be so many that a new one is listed without its fields. */
  readonly isNumerous?: true;
  /** Its `lock` takes the lock on recipients for itself. Writers of other kinds share that lock. */
  readonly locksRecipients?: true;

  /** Completes and validates what needs nothing stored. */
  prepare(input: Input, run: Run): Item;
  idOf(item: Item): string;
  /** Gives one that is written alone its client. A file's get theirs together. */
  assign?(tx: Queryable, item: Item, run: Run): Promise<Assigned<Item>>;
  /** Whether one that does not exist is left out. */
  isObsolete?(item: Item, run: Run): boolean;

  /** Those that exist, by id. */
  select(db: Queryable, ids: readonly string[]): Promise<Map<string, Stored>>;
  /** The owner's ids other than `beside`, sorted. Absent for a kind without owners. */
  selectOwned?(db: Queryable, owner: OwnerName, beside: readonly string[]): Promise<string[]>;

  /** Throws if the item does not fit what is stored. An apply asks again under its locks. */
  validate?(writing: Writing<Item, Stored>, run: Run): void;
  /** The errors of the section as a whole. Pointers are relative to the section. */
  validateAll?(db: Queryable, listed: Listed<Item>, run: Run): Promise<FieldError[]>;
  /** In place of `validateAll`, for one that is written alone. */
  validateAlone?(db: Queryable, writing: Writing<Item, Stored>, run: Run): Promise<void>;
  /** Throws what `write` would throw for an update, so that a plan reports it too. */
  requireChangeable?(db: Queryable, writing: Writing<Item, Stored>, run: Run): Promise<void>;
  /** Throws if a pruned one is still needed. `settles`: whether the plan writes or prunes that user. */
  requireUnused?(
    db: Queryable,
    listed: Listed<Item>,
    settles: (kind: string, id: string) => boolean,
    reach: Reach,
  ): Promise<void>;
  /** The same for items that nothing may name as they are written. */
  requireUnnamed?(
    db: Queryable,
    items: readonly Item[],
    settles: (kind: string, id: string) => boolean,
  ): Promise<void>;
  /** The error for another owner's resource, if it is not `monitor.owned`. */
  refusal?(id: string, pointer: string, owner: OwnerName | null): TrustMonitorError;

  /** Absent for a kind that no team can have. Asked only for a caller who is limited to teams. */
  readonly teams?: {
    readClaim(stored: Stored): Claim | null;
    /** Throws `auth.forbidden` if the item would reach beyond the teams. */
    requireWithin(db: Queryable, writing: Writing<Item, Stored>, reach: Reach): Promise<unknown>;
  };

  /** For a kind that loses a monitor which its selectors stop matching. Its `Item` is its definition. */
  readonly references?: {
    /** As in "the status page shows". */
    readonly noun: string;
    readonly verb: string;
    /** Those that still have an effect. */
    selectAll(db: Queryable): Promise<readonly Selecting<Stored['definition']>[]>;
    /** The teams that it has once it is written. */
    claim(db: Queryable, reach: Reach, item: Item): Promise<Claim>;
  };

  before(stored: Stored): View<Stored['definition']>;
  after(writing: Writing<Item, Stored>, run: Run): View<Stored['definition']>;
  /** The hidden fields whose values the item gives. A reader is not told whether they are right. */
  guesses?(item: Item): string[];

  /** Blocks other writers of these ids until the transaction ends. */
  lock(tx: Queryable, listed: Listed<Item>, by: By, reach: Reach): Promise<void>;
  /** Writes them with their audit entries. One that is written alone may be unchanged. */
  write(tx: Queryable, changed: readonly Writing<Item, Stored>[], run: Run, by: By): Promise<void>;
  remove?(tx: Queryable, pruned: readonly Stored[], run: Run, by: By): Promise<void>;
  updateOwners?(tx: Queryable, ids: readonly string[], owner: OwnerName): Promise<void>;
  /** Runs after the section's last write. */
  finish?(by: By): Promise<void>;
}

/** What it takes to write one alone, also of a kind that no file holds. */
export type Storage<Input, Item, Stored extends AnyStored, By extends Applying = Applying> = Omit<
  Resource<Input, Item, Stored, By>,
  'kind' | 'before' | 'after'
>;

/** Any description with these types; for the code that is written once over all of them. */
export type AnyResource<By extends Applying> = Resource<unknown, unknown, Held<unknown>, By>;
export type AnyStored = Held<unknown>;
