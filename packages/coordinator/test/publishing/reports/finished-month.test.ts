/** A finished month's figures are those of the script that made it, whatever is edited later. */
import { parseUptimeStatement, payloadOf, verifyReport, type Span } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import { DAY_MS, HOUR_MS, MINUTE_MS, formatTimestamp } from '@trustmonitor/protocol';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { isLongRun } from '../../../../../test/support/long-run.ts';
import { SYSTEM } from '../../../src/platform/store/audit.ts';
import { markMonitorsDeleted, selectMonitor } from '../../../src/platform/store/monitors.ts';
import { insertRevisions } from '../../../src/platform/store/revisions.ts';
import { renameGroup } from '../../../src/platform/store/tenures/index.ts';
import { Reach } from '../../../src/platform/teams/index.ts';
import { loadReport } from '../../../src/publishing/documents/report/load.ts';
import { listParts, selectionOf, signAll } from '../../../src/publishing/reports/selection.ts';
import {
  deleteNamedSla,
  selectNamedSlas,
  upsertNamedSla,
} from '../../../src/publishing/reports/sla-table.ts';
import { selectMembers } from '../../../src/publishing/sla/members.ts';
import { testStore } from '../../support/database.ts';
import { insertMonitor } from '../../support/rows.ts';
import { scriptMonths } from '../../support/scripted-month.ts';

const { database } = await testStore();
const script = scriptMonths(database);
const MAY = { fromMs: Date.UTC(2026, 4), toMs: Date.UTC(2026, 5) };
const CLIENTS = [0, 1, 2];
const credits = [{ below: 99.9, credit: 10 }];

const client = fc.constantFrom(...CLIENTS);
const days = { minLength: 0, maxLength: 3 };
/** Outages begin at 03:00, and sites change hands at 12:34. A site whose next owner is null is deleted. */
const site = fc.record({
  owner: client,
  outages: fc.uniqueArray(fc.tuple(fc.nat(30), fc.integer({ min: 2, max: 90 })), {
    ...days,
    selector: ([day]) => day,
  }),
  changes: fc.uniqueArray(fc.tuple(fc.nat(30), fc.option(client)), {
    ...days,
    selector: ([day]) => day,
  }),
});
type Site = typeof site extends fc.Arbitrary<infer T> ? T : never;
const edit = fc.tuple(
  fc.constantFrom('move', 'delete', 'rename', 'add', 'replace the SLA'),
  client,
  fc.nat(3),
);
type Edit = typeof edit extends fc.Arbitrary<infer T> ? T : never;

const byDay = <T extends readonly [number, unknown]>(all: readonly T[]) =>
  all.toSorted((a, b) => a[0] - b[0]);

async function setGroup(id: string, group: string): Promise<void> {
  const stored = await selectMonitor(database, id);
  if (stored === null) return;
  await insertRevisions(database, [
    { ...stored, definition: { ...stored.definition, group }, revision: stored.revision + 1 },
  ]);
}

/** The database has dated the monitor's latest change today. */
async function backdate(id: string, atMs: number): Promise<void> {
  for (const [table, key, column] of [
    ['monitor', 'id', 'deleted_at'],
    ['monitor_revision', 'monitor', 'created_at'],
    ['tenure', 'monitor', 'began_at'],
    ['tenure', 'monitor', 'ended_at'],
  ]) {
    const values = [id, new Date(atMs), new Date(MAY.toMs)];
    await database.query(
      `update ${table} set ${column} = $2 where ${key} = $1 and ${column} > $3`,
      values,
    );
  }
}

interface Held extends Span {
  readonly id: string;
  readonly owner: number;
  readonly downMs: number;
}

/** Plays a site's month, and returns who had it when. */
async function play(
  id: string,
  { owner: first, outages, changes }: Site,
  groups: string[],
): Promise<Held[]> {
  const failures = byDay(outages).map(([day, minutes]) => ({
    atMs: MAY.fromMs + day * DAY_MS + 3 * HOUR_MS,
    minutes,
  }));
  const watched = { fromMs: MAY.fromMs - DAY_MS, toMs: MAY.toMs };
  await script.addMonitor(
    id,
    { group: groups[first] },
    watched,
    failures.map(({ atMs, minutes }) => ({ at: formatTimestamp(atMs), minutes })),
  );
  const held: Held[] = [];
  let [owner, fromMs]: [number | null, number] = [first, MAY.fromMs];
  const end = (toMs: number): void => {
    const own = failures.filter(({ atMs }) => atMs >= fromMs && atMs < toMs);
    const downMs = own.reduce((sum, { minutes }) => sum + minutes * MINUTE_MS, 0);
    if (owner !== null) held.push({ id, owner, fromMs, toMs, downMs });
  };
  for (const [day, next] of byDay(changes)) {
    if (owner === null || next === owner) continue;
    const atMs = MAY.fromMs + day * DAY_MS + 754 * MINUTE_MS;
    await (next === null ? markMonitorsDeleted(database, [id]) : setGroup(id, groups[next]!));
    await backdate(id, atMs);
    end(atMs);
    [owner, fromMs] = [next, atMs + 1];
  }
  end(MAY.toMs);
  return held;
}

let run = 0;

async function holdMonth(sites: readonly Site[], edits: readonly Edit[]): Promise<void> {
  const name = `run${(run += 1)}`;
  const [groups, ids] = [
    CLIENTS.map((i) => `${name}-${i}`),
    sites.map((_, i) => `${name}-site${i}`),
  ];
  const findSla = async (i: number) =>
    (await selectNamedSlas(database)).find(({ definition }) => definition.id === `${name}-${i}`)!;
  const writeSla = (i: number) => {
    const definition = { id: `${name}-${i}`, name, selector: { groups: [groups[i]!] }, credits };
    return upsertNamedSla(database, { definition, owner: null, claim: null }, MAY.fromMs);
  };
  for (const i of CLIENTS) {
    await writeSla(i);
    // It came after the month, and keeps the group from ending.
    await insertMonitor(database, `${name}-later${i}`, { group: groups[i] });
  }
  const truth: Held[] = [];
  for (const [i, one] of sites.entries()) truth.push(...(await play(ids[i]!, one, groups)));

  let freeName = `${name}-unused`;
  for (const [n, [action, i, which]] of edits.entries()) {
    const [id, group] = [ids[which % ids.length]!, groups[i]!];
    if (action === 'move') await setGroup(id, group);
    else if (action === 'delete') await markMonitorsDeleted(database, [id]);
    else if (action === 'add') await insertMonitor(database, `${name}-new${n}`, { group });
    else if (action === 'replace the SLA') await deleteNamedSla(database, await findSla(i));
    else {
      await renameGroup(database, group, freeName);
      const { rows } = await database.query<{ id: string }>(
        `select m.id from monitor m join monitor_revision r on (r.monitor, r.revision) = (m.id, m.revision) where definition ->> 'group' = $1`,
        [group],
      );
      for (const row of rows) await setGroup(row.id, freeName);
      [groups[i], freeName] = [freeName, group];
    }
    await writeSla(i);
  }

  const deps = { ...script.deps, clock: () => MAY.toMs + DAY_MS };
  for (const i of CLIENTS) {
    const own = truth.filter(({ owner }) => owner === i);
    const parts = own.map(({ id, fromMs, toMs }) => ({ monitor: id, period: { fromMs, toMs } }));
    expect(await selectMembers(database, await findSla(i))).toMatchObject(parts);
    if (own.length === 0) continue;
    const selection = await selectionOf(database, { group: groups[i]! }, MAY, Reach.ALL);
    expect(listParts(selection)).toEqual(parts);
    const reports = await signAll(selection, SYSTEM, deps);
    const figures = reports.map(({ envelope }) => {
      const { figure, sla } = parseUptimeStatement(
        payloadOf(envelope, envelope.payloadType),
      ).predicate;
      return { countedMs: figure.countedMs, downMs: figure.downMs, creditPpm: sla?.creditPpm };
    });
    expect(figures).toEqual(
      own.map(({ fromMs, toMs, downMs }) => ({
        countedMs: toMs - fromMs,
        downMs,
        creditPpm: downMs * 1_000 > toMs - fromMs ? 100_000 : 0,
      })),
    );
    const { files, notes } = await loadReport(deps, selection, reports);
    expect(new Set(files.map((file) => file.name)).size).toBe(own.length);
    for (const { bytes } of files)
      expect(
        verifyReport(bytes, script.root, { verifier: nodeVerifier }).checks.filter(({ ok }) => !ok),
      ).toEqual([]);
    const isWhole = own.every(({ fromMs, toMs }) => toMs - fromMs === MAY.toMs - MAY.fromMs);
    expect(notes.some((note) => / covered (from|until) \d+ May, 12:34/.test(note))).toBe(!isWhole);
  }
}

const LEAVES_AND_RETURNS: Site = {
  owner: 0,
  outages: [
    [2, 60],
    [12, 5],
    [22, 30],
  ],
  changes: [
    [10, 1],
    [20, 0],
    [25, null],
  ],
};

test(
  'a report covers each site for the time that it was the client’s',
  { timeout: 600_000 },
  async () => {
    const month = fc.array(site, { minLength: 2, maxLength: 4 });
    await fc.assert(fc.property(month, fc.array(edit, { maxLength: 8 }), holdMonth), {
      examples: [
        [
          [LEAVES_AND_RETURNS],
          [
            ['rename', 0, 0],
            ['rename', 1, 0],
            ['replace the SLA', 0, 0],
          ],
        ],
      ],
      numRuns: isLongRun ? 100 : 8,
      endOnFailure: true,
    });
  },
);
