/** Bulk changes to monitors. */
import Type, { type Static } from 'typebox';
import { Count, LABELS_LIMIT, Nullable, Slug, Strict, Uuid7 } from '../schema.ts';
import { Selector } from '../selectors/selector.ts';
import { writtenText } from '../parsing/text.ts';
import { RecipientName } from '../resources/recipient.ts';
import { RequestTime } from './request-time.ts';
import { MONITOR_FIELDS } from '../monitors/fields-and-defaults.ts';
import { GapResource } from './gaps.ts';

export const BulkInput = Strict({
  /** `{ "monitors": ["*"] }` selects all monitors. */
  match: Type.Optional(Selector),
  ids: Type.Optional(
    Type.Array(Slug, {
      minItems: 1,
      maxItems: 50_000,
      description: 'Exactly these monitors, instead of `match`. All must exist. Not for `silence`.',
    }),
  ),
  action: Type.Enum([
    'pause',
    'resume',
    'label',
    'move',
    'set-channels',
    'add-recipient',
    'set-schedule',
    'silence',
    'delete',
  ]),
  /** For `label`: null removes a label, and omitted labels are kept. */
  labels: Type.Optional(
    Type.Record(
      Type.String({ maxLength: 63 }),
      Nullable(writtenText(Type.String({ maxLength: 200 }))),
      LABELS_LIMIT,
    ),
  ),
  /** For `move`: null takes the monitors out of their groups. */
  group: Type.Optional(Nullable(writtenText(Type.String({ minLength: 1, maxLength: 200 })))),
  client: Type.Optional(
    Type.With(Nullable(Slug), {
      description:
        "For `move`: their new client, or null for none. Without `group`, they join that client's group, if it has one.",
    }),
  ),
  renameGroup: Type.Optional(
    Type.Boolean({
      description:
        'For `move` of a whole group to a new name: also change every selector that names the group.',
    }),
  ),
  /** For `set-schedule`, which needs at least one of these four. */
  interval: Type.Optional(MONITOR_FIELDS.interval.schema),
  timeout: Type.Optional(MONITOR_FIELDS.timeout.schema),
  regions: Type.Optional(MONITOR_FIELDS.regions.schema),
  confirm: Type.Optional(MONITOR_FIELDS.confirm.schema),
  /** For `set-channels`: null leaves it to the routing rules, and an empty list notifies nobody. */
  channels: Type.Optional(Nullable(Type.Array(Slug, { maxItems: 16 }))),
  /** For `add-recipient`: a channel, a person or a rotation to add to the monitors' own `alerts`. */
  recipient: Type.Optional(RecipientName),
  withEscalation: Type.Optional(
    Type.Boolean({
      description:
        'For `add-recipient`: where the routing would page somebody for a monitor, add its whole escalation instead.',
    }),
  ),
  /** With `channels: null`: the id of a named escalation, or null for none. Absent: unchanged. */
  escalation: Type.Optional(Nullable(writtenText(Type.String({ maxLength: 200 })))),
  includeOwned: Type.Optional(
    Type.Boolean({
      description:
        'Also change or delete monitors that have an owner, until it applies them again. `pause`, `resume` and `silence` do not need it.',
    }),
  ),
  /** For `silence`. */
  until: Type.Optional(RequestTime()),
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
  /** In a dry run: the status pages that would begin to show monitors. Absent if there are none. */
  published: Type.Optional(
    Type.Array(
      Strict({
        page: Slug,
        title: Type.String(),
        monitors: Type.Array(Slug),
        /** Those of them whose time with others the page leaves out. Absent if there are none. */
        withoutPast: Type.Optional(Type.Array(Slug)),
      }),
    ),
  ),
  /** In a dry run: the gaps that it would open, and what it would take away. Absent if there are none. */
  gaps: Type.Optional(Type.Array(GapResource)),
  /** With `renameGroup`: what follows the group. */
  carried: Type.Optional(
    Type.Array(
      Strict({
        kind: Type.String({ examples: ['status_page'] }),
        id: Type.String(),
        owner: Nullable(Type.String()),
      }),
    ),
  ),
  /** The created silence. */
  silence: Nullable(Uuid7),
});
export type BulkResult = Static<typeof BulkResult>;
