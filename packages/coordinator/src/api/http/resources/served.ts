/** What the API adds to the description of a resource. Only `show` is needed. */
import type { ResourceKind, TrustMonitorError } from '@trustmonitor/protocol';
import type { FastifyContextConfig, FastifyRequest } from 'fastify';
import type { TObject, TProperties, TSchema } from 'typebox';
import type { SignedChange } from '../../../alerting/incidents/signed-change.ts';
import type { AnyStored, Applying, Storage } from '../../../platform/resources/index.ts';
import type { Consequences } from '../../../platform/runtime/describe-act.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import type { TeamGuard } from '../access/teams.ts';

export type Writer = Applying & SignedChange & { readonly apiUrl: string };

export type ServedKind<Definition> = Pick<
  ResourceKind<Definition>,
  | 'singular'
  | 'plural'
  | 'path'
  | 'isSingle'
  | 'ownership'
  | 'scopes'
  | 'input'
  | 'shown'
  | 'written'
>;

export interface Served<Input, Item, Stored extends AnyStored> {
  readonly kind: ServedKind<Stored['definition']>;
  readonly storage: Storage<Input, Item, Stored, Writer>;
  /** One in a response. `db` is the transaction of a dry run. */
  show(stored: Stored, request: FastifyRequest, db: Queryable): unknown;
  /** The schema of that, if it is not the kind's `shown`. */
  readonly answer?: TSchema;
  /** Default: from a digest of its definition. */
  etagOf?(stored: Stored): string;
  /** The complete form, if responses have that beside `spec`. */
  readonly complete?: TObject;
  /** Sentences for the OpenAPI document. */
  readonly notes?: Readonly<Partial<Record<'write' | 'delete', string>>>;
  readonly config?: FastifyContextConfig;
  /** Default: by the teams of `storage`. */
  readonly guard?: TeamGuard;
  readonly deleteQuery?: TProperties;
  readonly createQuery?: TProperties;

  /** What its deletion takes away, besides what `gap-review.ts` finds. */
  reviewDeletion?(stored: Stored, request: FastifyRequest): Promise<Consequences> | Consequences;
  /** For POST: the body with its id, if that depends on what is stored. */
  identify?(input: Input, request: FastifyRequest): Promise<Input>;
  /** For POST: adds what `createQuery` asks for. */
  completeNew?(item: Item, request: FastifyRequest): Promise<Item>;
  /** In place of `storage.prepare`, for PUT and PATCH. */
  prepare?(input: Input, id: string, stored: Stored | null): Item;
  /** Default: the patch is merged into the written form. */
  patch?(stored: Stored, patch: Readonly<Record<string, unknown>>): Item;
  /** Throws if this request may not change or delete it. */
  requireChangeable?(stored: Stored, request: FastifyRequest): void;
  readonly existsCode?: TrustMonitorError['code'];
  /** The errors for an id that is missing, and for one that another team has. */
  missing?(id: string): TrustMonitorError;
  taken?(id: string, request: FastifyRequest): TrustMonitorError;
  /** Tells the running parts, after the commit. `stored` is null after a deletion. */
  onChanged?(id: string, stored: Stored | null): unknown;
}
