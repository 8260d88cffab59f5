/** What saving a status page would show to visitors that they cannot see now. */
import type { PagePublication, PublicationQuery, StatusPage } from '@trustmonitor/protocol';
import { describeOutlet, readAssignment, withOwner } from '../../../platform/clients/index.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { selectOutlets } from '../../../platform/store/outlets-table.ts';
import { Tenures } from '../../../platform/store/tenures/index.ts';
import type { Reach } from '../../../platform/teams/index.ts';
import {
  confinePage,
  selectPublicMonitors,
  selectStatusPage,
  UNSAVED_PAGE,
  type PublicMonitor,
} from '../tables/status-pages-table.ts';
import { audienceOf } from '../view/public-past.ts';
import { isActive, selectedFor } from '../view/rows.ts';
import { claimPage } from './teams.ts';

const listRows = (page: StatusPage, monitors: readonly PublicMonitor[]): PublicMonitor[] =>
  selectedFor(page, monitors).flat().filter(isActive);

/** Throws what saving would: `input.invalid` about its client, and `auth.forbidden`. */
export async function readPublication(
  db: Queryable,
  { id = UNSAVED_PAGE, selectors, ...settings }: PublicationQuery,
  reach: Reach,
): Promise<PagePublication> {
  const groups = selectors.map((select) => ({ name: '', select }));
  const page: StatusPage = { ...settings, id, title: '', groups };
  const claim = await claimPage(db, reach, page);
  const written = describeOutlet(`status_page/${id}`, page, selectors, '/client');
  const assignment = await readAssignment(db, {
    isFile: false,
    clients: [],
    monitors: [],
    outlets: [written],
    pruned: new Set(),
    mayWrite: (monitor) => reach.has({ teams: monitor.teams ?? [] }),
  });
  const client = assignment.outlets.get(written.key) ?? null;
  const all = await selectPublicMonitors(db, { id: UNSAVED_PAGE });
  const rows = listRows(
    confinePage(withOwner(page, client), claim),
    all.map((one) => withOwner(one, assignment.monitors.get(one.id) ?? null)),
  );

  const stored = await selectStatusPage(db, id);
  const before = stored && confinePage(stored.page, stored.claim);
  const isAsOpen = before && before.draft !== true && audienceOf(before) >= audienceOf(page);
  const known = new Set(isAsOpen ? listRows(before, all).map((one) => one.id) : []);
  const shown = rows.filter((one) => !known.has(one.id));

  const others = (await selectOutlets(db)).filter(({ key }) => key !== written.key);
  const tenures = await Tenures.read(
    db,
    shown.map((one) => one.id),
    [...others, { ...written, claim, client }],
  );
  const isNewClient = assignment.implied.some((one) => !one.before && one.after.id === client);
  const hasPast = (monitor: string): boolean =>
    // A monitor brings its whole past to its first client.
    isNewClient
      ? tenures.list(monitor).every((one) => one.client === null)
      : tenures.isAllFor({ page: id }, monitor);
  const revealed = page.evidence !== true ? [] : before?.evidence === true ? shown : rows;
  return {
    client: isNewClient ? null : client,
    shown: shown.map((one) => ({ id: one.id, name: one.name, hasPast: hasPast(one.id) })),
    revealed: revealed.map((one) => ({ id: one.id, name: one.name })),
  };
}
