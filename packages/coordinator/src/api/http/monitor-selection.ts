/** The filters and sort orders that all lists of monitors share. */
import {
  CHECK_KINDS,
  OwnerName,
  Slug,
  TrustMonitorError,
  Verdict,
  writtenText,
} from '@trustmonitor/protocol';
import Type, { type Static } from 'typebox';
import {
  SORT_KEYS,
  type MonitorFilter,
  type Order,
  type ListCursor,
} from '../../platform/store/monitor-lists.ts';
import { readCursor, invalidCursor } from './pagination.ts';
import { requireStorable } from './storable.ts';

export const MonitorSelection = {
  group: Type.Optional(writtenText(Type.String({ maxLength: 200 }))),
  client: Type.Optional(Slug),
  label: Type.Optional(
    Type.Array(writtenText(Type.String({ maxLength: 264, pattern: '^[^=]{1,63}=' })), {
      maxItems: 8,
      description: '`key=value`. Repeat to require several labels.',
    }),
  ),
  q: Type.Optional(
    writtenText(
      Type.String({
        minLength: 1,
        maxLength: 200,
        description: 'A case-insensitive substring of the id, name, group or target.',
      }),
    ),
  ),
  state: Type.Optional(
    Type.Array(Type.Enum(['up', 'degraded', 'partial', 'down', 'unknown', 'pending', 'paused']), {
      maxItems: 7,
      description: 'Repeat to match any of several.',
    }),
  ),
  type: Type.Optional(Type.Enum(CHECK_KINDS.map(({ type }) => type))),
  verdict: Type.Optional(Verdict),
  enabled: Type.Optional(Type.Boolean()),
  owner: Type.Optional(OwnerName),
};

type Selected = Static<Type.TObject<typeof MonitorSelection>>;

export const MonitorOrder = Type.Optional(
  Type.Enum(
    SORT_KEYS.flatMap((key) => [key, `-${key}`] as const),
    { description: 'The sort key; prefix `-` to reverse. Default: `id`.' },
  ),
);

export function filterOf(query: Selected, among: MonitorFilter['among']): MonitorFilter {
  return {
    group: query.group ?? null,
    labels: labelsOf(query.label),
    verdict: query.verdict ?? null,
    states: query.state ?? null,
    enabled: query.enabled ?? null,
    owner: query.owner ?? null,
    text: query.q ?? null,
    type: query.type,
    client: query.client,
    among,
  };
}

export function labelsOf(labels: readonly string[] = []): Record<string, string> {
  const pairs = labels.map((label): [string, string] => {
    const at = label.indexOf('=');
    if (label[at - 1] === '!') throw refuseLabel(`label=${label}: != is not supported here`);
    return [label.slice(0, at), label.slice(at + 1)];
  });
  const required = Object.fromEntries(pairs);
  const repeated = pairs.find(([name, value]) => required[name] !== value);
  if (repeated === undefined) return required;
  throw refuseLabel(`no monitor has two values of the label ${repeated[0]}`);
}

const refuseLabel = (message: string) =>
  new TrustMonitorError('input.invalid', message, {
    where: '/label',
    hint: 'Each label=key=value must hold. Send one request for each value that you want.',
  });

/** A cursor is the id when sorting by id, and `[key, id]` otherwise. */
const PLACE = /^(?:[a-z0-9-]{1,63}|\[.{1,500}\])$/s;

export function orderOf(sort: string | undefined, cursor: string | undefined): Order {
  const by = (sort ?? 'id').replace(/^-/, '') as Order['by'];
  const text = readCursor(cursor, PLACE);
  return {
    by,
    isDescending: sort?.startsWith('-') === true,
    after: text === null ? null : placeOf(text),
  };
}

function placeOf(text: string): ListCursor {
  if (!text.startsWith('[')) return { key: text, id: text };
  try {
    const [key, id] = JSON.parse(text) as readonly unknown[];
    requireStorable([key, id]);
    if (typeof key === 'string' && typeof id === 'string') return { key, id };
  } catch {
    // Rejected below, like any other invalid cursor.
  }
  throw invalidCursor();
}

export const cursorOf = ({ key, id }: ListCursor): string =>
  key === id ? id : JSON.stringify([key, id]);
