/** What status pages would select a monitor by, from its fields as they are written so far. */
import { newIdOf, type PlacesQuery } from '@trustmonitor/protocol';
import type { Fields } from '../model/fields.ts';

const textOf = (value: unknown): string | null => (typeof value === 'string' ? value.trim() : null);

export function selectableOf(id: string | null, written: Fields): PlacesQuery {
  const name = textOf(written['name']) ?? '';
  const labels = Object.entries((written['labels'] ?? {}) as Fields).map(
    ([key, value]) => [key, String(value)] as const,
  );
  return {
    id: id ?? textOf(written['id']) ?? newIdOf(name),
    name,
    group: textOf(written['group']),
    labels: Object.fromEntries(labels),
    ...('client' in written && { client: textOf(written['client']) }),
  };
}
