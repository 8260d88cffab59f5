import type { Selectable } from './selection.ts';

/** Selectors see a source's alert as the monitor `source:ID`, an id that no monitor can have. */
export function selectableOfSource(
  alert: Pick<Selectable, 'group' | 'labels'> & { readonly source: string },
): Selectable {
  return { id: `source:${alert.source}`, group: alert.group, labels: alert.labels };
}
