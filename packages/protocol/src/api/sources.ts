/** Sources: other tools that send their alerts to a secret address. */
import Type, { type Static } from 'typebox';
import { DurationInput, badField } from '../parsing/bad-field.ts';
import { inputParserOf, writtenText } from '../parsing/text.ts';
import { Count, LABELS_LIMIT, Nullable, Slug, Strict, Timestamp, Uuid7 } from '../schema.ts';
import { DAY_MS, parseDuration } from '../values/duration.ts';
import { OwnerName } from './owner.ts';
import { DisplayName } from '../parsing/display-name.ts';

export const SOURCE_TYPES = ['alertmanager', 'grafana', 'pagerduty'] as const;
export const SOURCE_URGENCIES = ['high', 'by-severity'] as const;

const text = (options: { description?: string } = {}) =>
  writtenText(Type.String({ minLength: 1, maxLength: 200, ...options }));
const duration = (description: string) =>
  Type.Optional(Type.Union(DurationInput.anyOf, { description, examples: ['5m'] }));

export const Source = Strict({
  id: Slug,
  name: Type.Optional(DisplayName),
  type: Type.Enum(SOURCE_TYPES, {
    description: "Alertmanager's webhook, Grafana's webhook, or PagerDuty's Events API v2.",
  }),
  group: Type.Optional(text({ description: 'The group of its alerts, for routes and teams.' })),
  labels: Type.Optional(
    Type.Record(Type.String({ maxLength: 63 }), text(), {
      ...LABELS_LIMIT,
      description: "Added to each alert. They replace the sender's labels of the same names.",
    }),
  ),
  urgency: Type.Optional(
    Type.Enum(SOURCE_URGENCIES, {
      description:
        '`high`: every severity pages and escalates. `by-severity`: `warning` and `info` do so only by a route that names them. Default: as stored; for a new source, `high` with the type `pagerduty`, otherwise `by-severity`.',
    }),
  ),
  expectWithin: duration(
    'Alert if nothing fires for this long. An alert named Watchdog or DeadMansSwitch then only counts as a sign of life.',
  ),
  resolveAfter: duration(
    'Resolve an alert that is not repeated for this long. Default: 25h; a `pagerduty` source waits for the recovery.',
  ),
});
export type Source = Static<typeof Source>;

export const SourceResource = Strict({
  ...Source.properties,
  owner: Nullable(OwnerName),
  openAlerts: Count,
  /** How many it could not read, and how many reached nobody. */
  unreadableAlerts: Count,
  unreachedAlerts: Count,
  lastFiredAt: Nullable(Timestamp),
  lastProblem: Nullable(Strict({ at: Timestamp, detail: Type.String() })),
  address: Type.Optional(
    Strict({
      url: Type.String(),
      key: Type.String({ description: 'The secret: part of `url`, or the `routing_key`.' }),
      instructions: Type.String(),
      snippet: Type.String({ description: 'The lines to paste into the sender.' }),
    }),
  ),
});
export type SourceResource = Static<typeof SourceResource>;

export const SourceTest = Strict({ warning: Uuid7 });

/** Adds the urgency that applies if none is written. PagerDuty pages for every severity, so its senders expect that. */
export function completeSource(source: Source, stored: Source | null): Source {
  const initial = source.type === 'pagerduty' ? 'high' : undefined;
  const urgency = source.urgency ?? (stored === null ? initial : stored.urgency);
  return urgency === undefined ? source : { ...source, urgency };
}

const parser = inputParserOf(Source);

/** Throws with the pointer of the field. */
export function parseSource(written: unknown): Source {
  const source = parser.parse(written);
  for (const field of ['expectWithin', 'resolveAfter'] as const) {
    const value = source[field];
    if (value === undefined) continue;
    const ms = parseDuration(value, `/${field}`);
    if (ms < 5_000 || ms > 90 * DAY_MS) throw badField(`/${field}`, 'must be from 5s to 90d');
  }
  return source;
}
