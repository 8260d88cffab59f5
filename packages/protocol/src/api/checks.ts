import Type, { type Static } from 'typebox';
import { Member } from '../evidence-schemas/incident-record.ts';
import { Result } from '../messages/result.ts';
import { CHECK_KINDS } from '../check-definitions/index.ts';
import type { MONITOR_FIELDS } from '../monitors/fields-and-defaults.ts';
import { ownFields, sharedFields } from '../monitors/monitor-input.ts';
import { Nullable, Slug, Strict, Timestamp, Uuid7 } from '../schema.ts';
import { MINUTE_MS } from '../values/duration.ts';
import { Verdict, Vote } from '../votes/verdict.ts';

const PROBED = CHECK_KINDS.filter(({ isPushed }) => isPushed !== true);

/** A one-off check: the fields of a monitor that change a round's results or its verdict. */
export const CheckInput = Strict({
  ...sharedFields<{ role: 'probe' | 'decide' }>(
    ({ role }) => role === 'probe' || role === 'decide',
  ),
  type: Type.Optional(
    Type.Enum(PROBED.map(({ type }) => type)) as typeof MONITOR_FIELDS.type.schema,
  ),
  ...ownFields(PROBED),
  listsFields: Type.Optional(
    Type.Boolean({
      description:
        'Adds the finding `fields` to each result: what could be read as `values`. With stored secrets, only for administrators.',
    }),
  ),
  secretsOf: Type.Optional(
    Type.String({
      ...Slug,
      description:
        'A monitor whose stored secrets the check refers to. Also requires `monitors:write`.',
    }),
  ),
});
export type CheckInput = Static<typeof CheckInput>;

/** The event stream of a one-off check: its start, each attempt's result, and the verdict. */
export const CheckEvent = Type.Union([
  Strict({
    type: Type.Literal('check.started'),
    id: Uuid7,
    at: Timestamp,
    target: Type.String(),
    members: Type.Array(Member),
    /** k: voting groups that must agree. */
    required: Type.Integer({ minimum: 1 }),
    timeoutMs: Type.Integer({ minimum: 1 }),
  }),
  Strict({
    type: Type.Literal('check.result'),
    id: Uuid7,
    region: Slug,
    agent: Slug,
    /** Null for an attempt that is retried. */
    vote: Nullable(Vote),
    result: Result,
    screenshot: Type.Optional(
      Type.String({ description: 'What a browser showed at the failure: a JPEG file in base64.' }),
    ),
  }),
  Strict({ type: Type.Literal('check.silent'), id: Uuid7, region: Slug }),
  Strict({
    type: Type.Literal('check.verdict'),
    id: Uuid7,
    at: Timestamp,
    verdict: Verdict,
    required: Type.Integer({ minimum: 1 }),
    up: Type.Array(Slug),
    down: Type.Array(Slug),
    abstained: Type.Array(Slug),
  }),
]);
export type CheckEvent = Static<typeof CheckEvent>;

/** The answer to a request to check a stored monitor now. */
export const RequestedCheck = Strict({ requestedAt: Timestamp });

/** How long its round may take. A round that is open finishes first, and each may time out twice. */
export const requestedCheckLimitMs = (timeoutMs: number): number => 4 * timeoutMs + MINUTE_MS;
