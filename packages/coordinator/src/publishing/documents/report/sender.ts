/** A report has the name, logo and colour of a status page that shows one of its monitors. */
import { isInGroup, type ReportSender, type StatusPage } from '@trustmonitor/protocol';
import { invalidInput } from '../../../platform/runtime/input-errors.ts';
import { mapInSlices } from '../../../platform/runtime/yield.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { selectMonitors, withTeams } from '../../../platform/store/monitors.ts';
import { contrastOf, mixed, READABLE } from '../../status-pages/definitions/colours.ts';
import { isPrivate } from '../../status-pages/definitions/passwords.ts';
import { selectPageRules, selectStatusPage } from '../../status-pages/tables/status-pages-table.ts';
import { COLOURS, TONES, type Sender } from './model.ts';

const DEFAULT_ACCENT = '#1d4f94';

/** Without their logos. Those that show the most come first. */
async function findPages(db: Queryable, ids: readonly string[]): Promise<StatusPage[]> {
  const monitors = (await selectMonitors(db, ids)).map(withTeams);
  const counted = await mapInSlices(await selectPageRules(db), (page) => ({
    page,
    count: monitors.filter((one) => page.groups.some((group) => isInGroup(one, group))).length,
  }));
  return counted
    .filter(({ count }) => count > 0)
    .sort((a, b) => b.count - a.count)
    .map(({ page }) => page);
}

/** Any other page may be another customer's, so it has to be chosen. */
const isOpen = (page: StatusPage): boolean =>
  !isPrivate(page) && page.draft !== true && page.listed !== false;

export async function listSenders(
  db: Queryable,
  monitors: readonly string[],
): Promise<ReportSender[]> {
  const pages = await findPages(db, monitors);
  const usual = pages.find(isOpen);
  return pages.map((page) => ({
    statusPage: page.id,
    title: page.title,
    isDefault: page === usual,
  }));
}

/** Throws `input.invalid`. It does not tell a page that is missing from one of another team. */
export async function requireSender(
  db: Queryable,
  monitors: readonly string[],
  statusPage: string | undefined,
): Promise<void> {
  if (statusPage === undefined) return;
  const ids = (await findPages(db, monitors)).map(({ id }) => id);
  if (ids.includes(statusPage)) return;
  throw invalidInput(
    '/statusPage',
    `there is no status page ${statusPage} that shows a monitor of this report`,
    ids.length === 0
      ? 'Add the monitor to a status page; a draft will do.'
      : `Name one of: ${ids.join(', ')}.`,
  );
}

/** A chosen page that no longer shows the monitors gives way to the default. */
export async function loadSender(
  db: Queryable,
  monitors: readonly string[],
  statusPage: string | undefined,
): Promise<Sender> {
  const pages = await findPages(db, monitors);
  const chosen = pages.find(({ id }) => id === statusPage) ?? pages.find(isOpen);
  const page = chosen && (await selectStatusPage(db, chosen.id))?.page;
  const accent = page?.accent ?? DEFAULT_ACCENT;
  const shades = [0, 0.2, 0.4, 0.6].map((share) => mixed(accent, COLOURS.ink, share));
  return {
    // The sender of "Acme Status" is Acme.
    name:
      page?.title.replace(/(?<=\S)[\s\-–|:·]+(?:system |service )?status(?: page)?$/i, '') ?? null,
    logo: page?.logo ?? null,
    accent,
    ink: shades.find((shade) => contrastOf(shade, TONES.plain.panel) >= READABLE) ?? COLOURS.ink,
  };
}
