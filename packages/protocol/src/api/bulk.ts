/** Bulk changes to monitors. */
import Type, { type Static } from 'typebox';
import { Count, Nullable, Slug, Strict, Timestamp, Uuid7 } from '../schema.ts';
import { Selector } from '../selector.ts';
import { writtenText } from '../text.ts';

export const BulkInput = Strict({
  /** `{ "monitors": ["*"] }` selects all monitors. */
  match: Selector,
  action: Type.Enum(['pause', 'resume', 'label', 'silence', 'delete']),
  /** For `label`: null removes a label, and omitted labels are kept. */
  labels: Type.Optional(
    Type.Record(
      Type.String({ maxLength: 63 }),
      Nullable(writtenText(Type.String({ maxLength: 200 }))),
    ),
  ),
  /** For `silence`. */
  until: Type.Optional(Timestamp),
  reason: Type.Optional(writtenText(Type.String({ minLength: 1, maxLength: 1_000 }))),
  dryRun: Type.Optional(
    Type.Boolean({ description: 'Preview the changes without applying them.' }),
  ),
});
export type BulkInput = Static<typeof BulkInput>;

export const BulkResult = Strict({
  dryRun: Type.Boolean(),
  matched: Count,
  changed: Count,
  /** Sorted by id. */
  monitors: Type.Array(
    Strict({ id: Slug, change: Type.Enum(['update', 'unchanged', 'silence', 'delete']) }),
  ),
  /** The created silence. */
  silence: Nullable(Uuid7),
});
export type BulkResult = Static<typeof BulkResult>;
