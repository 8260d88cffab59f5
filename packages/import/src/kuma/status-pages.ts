/** Status pages of Uptime Kuma -> pages: their groups, with the monitors by id. */
import { newIdOf, type StatusPage } from '@trustmonitor/protocol';
import { notesAt, type AddNote, type Note } from '../notes.ts';
import { readFields } from '../read-fields.ts';
import { given, isTrue, numberOf, textOf, type Fields } from '../values.ts';
import { PAGE, PAGE_MEMBER } from './fields.ts';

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
  rows: PageRows,
  idsOf: (monitor: number) => readonly string[],
  notes: Note[],
): StatusPage[] {
  return rows.pages.flatMap((row) => {
    const note = notesAt(notes, `status page "${lineOf(row['title']) ?? 'Status'}"`);
    return readFields(row, PAGE, note, (page) => pageOf(page, rows, idsOf, note));
  });
}

const MAX_GROUPS = 50;

function pageOf(
  page: Fields,
  { groups, members }: PageRows,
  idsOf: (monitor: number) => readonly string[],
  note: AddNote,
): StatusPage[] {
  const title = lineOf(page['title']) ?? 'Status';
  const shown = groups
    .filter((group) => group['status_page_id'] === page['id'])
    .flatMap((group) => {
      const ids = members
        .filter((member) => member['group_id'] === group['id'])
        .flatMap((member) =>
          readFields(member, PAGE_MEMBER, note, (own) => idsOf(numberOf(own['monitor_id']) ?? 0)),
        );
      const monitors = [...new Set(ids)];
      if (monitors.length === 0) return [];
      const name = lineOf(group['name']) ?? 'Services';
      if (monitors.length > MAX_SELECTED) {
        note(`shows the first ${MAX_SELECTED} monitors of ${name} only`, 'setting');
      }
      return [{ name, select: { monitors: monitors.slice(0, MAX_SELECTED) } }];
    });
  if (shown.length === 0) {
    note('was left out: it shows no monitor that was imported');
    return [];
  }
  note('keeps its groups; its look, domain and past incidents are not imported', 'remark');
  if (shown.length > MAX_GROUPS) note(`shows its first ${MAX_GROUPS} groups only`, 'setting');
  const description = textOf(page['description'])?.slice(0, 500) ?? null;
  const footer = textOf(page['footer_text'])?.trim().slice(0, 500) || null;
  if (/\]\(|<\w/.test(footer ?? ''))
    note('shows its footer as plain text: write its `links`', 'setting');
  const listed = isTrue(page['published'] ?? true) ? null : false;
  const id = newIdOf(textOf(page['slug']) ?? title);
  return [
    { id, title, ...given({ description, footer, listed }), groups: shown.slice(0, MAX_GROUPS) },
  ];
}

const lineOf = (value: unknown): string | null => textOf(value)?.trim().slice(0, 100) || null;
