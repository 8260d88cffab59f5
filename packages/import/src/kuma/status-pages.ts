/** Status pages of Uptime Kuma -> pages: their groups, with the monitors by id. */
import { slugOf, type StatusPage } from '@trustmonitor/protocol';
import type { Note } from '../draft.ts';
import { given, isTrue, numberOf, textOf, type Fields } from '../values.ts';

export interface PageRows {
  readonly pages: readonly Fields[];
  /** With `status_page_id`. */
  readonly groups: readonly Fields[];
  /** With `group_id` and `monitor_id`. */
  readonly members: readonly Fields[];
}

/** The maximum number of monitors in one selector. */
export const MAX_SELECTED = 64;

/** `idsOf` maps a Kuma monitor or group to imported ids. */
export function pagesOf(
  { pages, groups, members }: PageRows,
  idsOf: (monitor: number) => readonly string[],
  notes: Note[],
): StatusPage[] {
  return pages.flatMap((page): StatusPage[] => {
    const title = lineOf(page['title']) ?? 'Status';
    const where = `status page "${title}"`;
    const shown = groups
      .filter((group) => group['status_page_id'] === page['id'])
      .flatMap((group) => {
        const ids = members
          .filter((member) => member['group_id'] === group['id'])
          .flatMap((member) => idsOf(numberOf(member['monitor_id']) ?? 0));
        const monitors = [...new Set(ids)];
        if (monitors.length === 0) return [];
        const name = lineOf(group['name']) ?? 'Services';
        if (monitors.length > MAX_SELECTED) {
          notes.push({ where, what: `shows the first ${MAX_SELECTED} monitors of ${name} only` });
        }
        return [{ name, select: { monitors: monitors.slice(0, MAX_SELECTED) } }];
      });
    if (shown.length === 0) {
      notes.push({ where, what: 'was left out: it shows no monitor that was imported' });
      return [];
    }
    notes.push({
      where,
      what: 'keeps its groups; its look, domain and past incidents are not imported',
    });
    const description = textOf(page['description'])?.slice(0, 500) ?? null;
    const listed = isTrue(page['published'] ?? true) ? null : false;
    const id = slugOf(textOf(page['slug']) ?? title);
    return [{ id, title, ...given({ description, listed }), groups: shown.slice(0, 50) }];
  });
}

const lineOf = (value: unknown): string | null => textOf(value)?.trim().slice(0, 100) || null;
