/** Status pages and the data that they show. */
import {
  confine,
  isWithinClaim,
  mayShow,
  type OwnerName,
  type StatusPage,
  type UnsignedPart,
  type UpdatePhase,
  type Uuid7,
  type Verdict,
  type Claim,
  type CompositeRule,
} from '@trustmonitor/protocol';
import type { Regional } from '@trustmonitor/quorum';
import { withClient } from '../../../platform/store/clients-table.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { SHOWN_VERDICT } from '../../../platform/store/monitors.ts';
import { groupKey, withMembers } from './groups-table.ts';
import { withStandIns, type StandIns } from './stand-ins-table.ts';
import { TIMESTAMP, publicNotesWhere } from './updates-table.ts';
import { SELECTABLE } from '../../../platform/store/selectable-table.ts';
import { selectClaimed } from '../../../platform/teams/index.ts';
import { COMPOSITE_RULE, IS_COMPOSITE } from '../../../platform/store/check-columns.ts';
import { COMPOSITE_IDS } from '../../../platform/store/composite-rules.ts';

const PAGE = withClient('definition');

/** No stored page has this id, so a preview has no other page's declared incidents or former monitors. */
export const UNSAVED_PAGE = '-';

export interface StoredPage {
  readonly page: StatusPage;
  readonly passwordDigest: string | null;
  /** Changes with every write. */
  readonly version: string;
  readonly claim: Claim | null;
}

export async function selectStatusPage(db: Queryable, id: string): Promise<StoredPage | null> {
  const { rows } = await db.query<StoredPage>(
    `select ${PAGE} as page, password_digest as "passwordDigest", updated_at::text as version, claim
       from status_page where id = $1`,
    [id],
  );
  return rows[0] ?? null;
}

export interface KnownPage extends StoredPage {
  /** Changes with anything in its row. */
  readonly stamp: string;
}

/** All pages by id. Those whose stamp is given come as null, because logos make them large. */
export async function selectChangedPages(
  db: Queryable,
  stamps: readonly string[],
): Promise<{ readonly id: string; readonly changed: KnownPage | null }[]> {
  const { rows } = await db.query<{ id: string; changed: KnownPage | null }>(
    `select id, case when stamp <> all ($1::text[]) then json_build_object(
              'page', ${PAGE}, 'passwordDigest', password_digest, 'version', updated_at::text,
              'claim', claim, 'stamp', stamp) end as changed
       from (select *, concat_ws(' ', id, xmin, updated_at) as stamp from status_page) as page order by id`,
    [stamps],
  );
  return rows;
}

export interface OwnedPage {
  readonly definition: StatusPage;
  readonly passwordDigest: string | null;
  /** The owner that applied it as code, or null. */
  readonly owner: OwnerName | null;
  readonly claim: Claim | null;
}

export async function selectPagesById(
  db: Queryable,
  ids: readonly string[],
): Promise<Map<string, OwnedPage>> {
  const { rows } = await db.query<OwnedPage>(
    `select ${PAGE} as definition, password_digest as "passwordDigest", owner, claim
       from status_page where id = any($1::text[])`,
    [ids],
  );
  return new Map(rows.map((row) => [row.definition.id, row]));
}

/** The sorted ids of the owner's pages, except `beside`. */
export async function selectPagesOwned(
  db: Queryable,
  owner: OwnerName,
  beside: readonly string[],
): Promise<string[]> {
  const { rows } = await db.query<{ id: string }>(
    'select id from status_page where owner = $1 and id <> all($2::text[]) order by id',
    [owner, beside],
  );
  return rows.map(({ id }) => id);
}

export async function updatePageOwners(
  tx: Queryable,
  ids: readonly string[],
  owner: OwnerName,
): Promise<void> {
  await tx.query('update status_page set owner = $2 where id = any($1::text[])', [ids, owner]);
}

/** Frees the domains of pages that are about to be written, so that two can swap theirs. */
export async function releaseDomains(tx: Queryable, ids: readonly string[]): Promise<void> {
  await tx.query(
    `update status_page set definition = definition - 'domain' where id = any($1::text[])`,
    [ids],
  );
}

export interface PageDomain {
  readonly domain: string;
  readonly id: string;
}

export async function selectPageDomains(db: Queryable): Promise<PageDomain[]> {
  const { rows } = await db.query<PageDomain>(
    `select definition ->> 'domain' as domain, id
       from status_page where definition ->> 'domain' is not null`,
  );
  return rows;
}

/** For matching only: its groups select within its teams and its client. */
export const confinePage = (page: StatusPage, claim: Claim | null): StatusPage => ({
  ...page,
  groups: page.groups.map((group) =>
    group.select === undefined
      ? group
      : { ...group, select: confine(group.select, claim, page.client) },
  ),
});

type ClaimedPage = Pick<OwnedPage, 'definition' | 'claim'>;

/** All pages without their logos and CSS, by id. */
export async function selectClaimedPages(db: Queryable): Promise<ClaimedPage[]> {
  const { rows } = await db.query<ClaimedPage>(
    `select ${withClient(`definition - 'logo' - 'darkLogo' - 'css'`)} as definition, claim from status_page order by id`,
  );
  return rows;
}

/** The same, confined. */
export const selectPageRules = async (db: Queryable): Promise<StatusPage[]> =>
  (await selectClaimedPages(db)).map(({ definition, claim }) => confinePage(definition, claim));

/** One page of the list in order of id, beginning after `after`. */
export async function selectStatusPages(
  db: Queryable,
  after: string,
  limit: number,
  owner: OwnerName | null = null,
  among: readonly string[] | null = null,
): Promise<StatusPage[]> {
  const { rows } = await db.query<{ definition: StatusPage }>(
    `select ${PAGE} as definition from status_page
      where id > $1 and ($3::text is null or owner = $3) and ($4::text[] is null or id = any($4))
      order by id limit $2`,
    [after, limit, owner, among],
  );
  return rows.map(({ definition }) => definition);
}

export async function upsertStatusPage(
  tx: Queryable,
  page: StatusPage,
  passwordDigest: string | null,
): Promise<void> {
  await tx.query(
    `insert into status_page (id, definition, password_digest, client, is_assigned)
     values ($1, $2::jsonb - 'client', $3, $2::jsonb ->> 'client', true)
     on conflict (id) do update set definition = excluded.definition, client = excluded.client, is_assigned = true,
       password_digest = excluded.password_digest, updated_at = $now`,
    [page.id, page, passwordDigest],
  );
}

export async function deleteStatusPage(tx: Queryable, id: string): Promise<void> {
  await tx.query('delete from status_page where id = $1', [id]);
}

/** The public part of a monitor, without any field of its check. */
export interface PublicMonitor extends StandIns {
  readonly id: string;
  readonly name: string;
  readonly group: string | null;
  readonly labels: Readonly<Record<string, string>>;
  readonly teams?: readonly string[];
  readonly client?: string | null;
  /** Null before the first verdict. */
  readonly verdict: Verdict | null;
  readonly createdAt: Date;
  readonly regional?: Regional | null;
  /** A second opinion reaches what fails from the own regions. */
  readonly isOwnFault?: boolean;
  /** Paused or deleted: only its past incidents are shown. */
  readonly isRetired?: boolean;
  readonly isDeleted?: boolean;
  readonly isOlderThanPage?: boolean;
  /** Only for a composite. */
  readonly rule?: CompositeRule | null;
}

/** The monitors of the page's teams and client that are active, or retired since it was created, by name. Composites are always among them. */
export async function selectPublicMonitors(
  db: Queryable,
  page: Pick<StatusPage, 'id' | 'client'>,
  among: readonly string[] | null = null,
): Promise<PublicMonitor[]> {
  const { rows } = await db.query<PublicMonitor>(
    `select ${SELECTABLE}, ${SHOWN_VERDICT} as verdict, s.state -> 'regional' as regional,
            (s.verdict = 'partial' and s.state #>> '{overruled,second,own}' = 'down'
               and s.state ->> 'incident' is null) is true as "isOwnFault",
            m.created_at as "createdAt", ${COMPOSITE_RULE} as rule, m.deleted_at is not null as "isDeleted",
            (m.created_at > (select created_at from status_page where id = $1)) is not true as "isOlderThanPage",
            m.deleted_at is not null or not (r.definition ->> 'enabled')::boolean as "isRetired"
       from monitor m
       join monitor_revision r on r.monitor = m.id and r.revision = m.revision
       left join monitor_state s on s.monitor = m.id
      where ($2::text[] is null or m.id = any($2 || ${COMPOSITE_IDS}))
        and (m.deleted_at is null and ((r.definition ->> 'enabled')::boolean or ${IS_COMPOSITE})
             or coalesce(m.deleted_at, r.created_at) > (select created_at from status_page where id = $1))
      order by r.definition ->> 'name', m.id`,
    [page.id, among],
  );
  const [owned] = await selectClaimed(db, 'status_page', page.id);
  return withStandIns(
    db,
    rows.filter((monitor) => isWithinClaim(monitor, owned?.claim) && mayShow(page, monitor)),
  );
}

/** The monitors in the groups of open incidents, measured or declared. */
export async function selectMonitorsInIncident(db: Queryable): Promise<string[]> {
  const { rows } = await db.query<{ monitor: string }>(
    `with open as (select array(select id from incident where resolved_at is null
                                union select unnest(incidents) from declared_incident where resolved_at is null) as ids)
     select distinct monitor from incident where id = any((select ${withMembers('ids')} from open)::uuid[])`,
  );
  return rows.map(({ monitor }) => monitor);
}

/** The public part of an incident. */
export interface PublicIncident {
  readonly id: Uuid7;
  readonly monitor: string;
  /** The same for all members of a group. */
  readonly group?: string;
  readonly kind: 'down' | 'partial';
  readonly openedAt: Date;
  readonly resolvedAt: Date | null;
  /** How many regions it has affected, and how many there are. */
  readonly regionsDown: number;
  readonly regions: number;
  readonly affected?: readonly string[];
  /** It ended without a recovery, because the regions that saw it stopped voting. */
  readonly isUnobserved?: boolean;
  /** What no record proves of it. */
  readonly unsigned?: UnsignedPart | null;
  /** Its evidence would name another client, or its monitor left the page before the page offered evidence. */
  readonly isEvidenceWithheld?: boolean;
  readonly steps: readonly PublicStep[];
  /** Public updates, oldest first. */
  readonly notes: readonly PublicNote[];
}

export interface PublicStep {
  readonly at: string;
  /** When its last round closed, if it has rounds. */
  readonly decidedAt?: string | null;
  readonly step: 'open' | 'update' | 'resolve' | 'amend';
  /** The verdict from this step on; null if the step resolves the incident. */
  readonly verdict: Verdict | null;
  /** SHA-256 of the signed record, in hex. */
  readonly digest: string;
}

export interface PublicNote {
  readonly id: Uuid7;
  readonly at: string;
  readonly phase: UpdatePhase | null;
  /** Markdown. */
  readonly text: string;
  /** Corrections with the text that they replaced, oldest first. */
  readonly edits: readonly { readonly at: string; readonly before: string | null }[];
}

/** The predicate of record `r`. `json` accepts text that `jsonb` rejects. */
const PREDICATE = `convert_from(decode(r.envelope ->> 'payload', 'base64'), 'UTF8')::json -> 'predicate'`;

/** Whether incident `i` ended because its monitor was paused or deleted. */
const WAS_STOPPED = `exists (select from record r where r.incident = i.id and r.step = 'amend'
  and convert_from(decode(r.envelope ->> 'payload', 'base64'), 'UTF8') ~ '"reason":"(paused|deleted): the monitor ')`;

/** However many members the groups have. Open groups come first. */
const MAX_OUTAGES = 5_000;

interface WantedIncidents {
  readonly since: Date;
  readonly also?: readonly string[];
  /** Of these monitors, only incidents that opened before then. */
  readonly before?: ReadonlyMap<string, Date>;
}

/** The incidents of up to `limit` groups that are open, were open or updated after `since`, or have one of `also`; newest first. */
export async function selectPublicIncidents(
  db: Queryable,
  monitors: readonly string[],
  { since, also = [], before = new Map() }: WantedIncidents,
  limit: number,
): Promise<PublicIncident[]> {
  const { rows } = await db.query<PublicIncident>(
    `with named as materialized (
       select $4::uuid[] || array(select incident from incident_note
                                   where is_public and at >= $2 and incident is not null) as ids),
     recent as materialized (
       select array(select i.id from incident i
                     where i.monitor = any($1)
                       and (i.resolved_at is null or i.resolved_at >= $2
                            or exists (select from record r where r.incident = i.id and r.recorded_at >= $2)))
              || ids as ids from named),
     groups as (
       select ${groupKey('i.id')} as key, array_agg(i.id order by i.resolved_at desc) as ids,
              bool_or(i.resolved_at is null) as is_open, max(i.id::text) as newest
         from incident i
        where i.monitor = any($1) and i.id in (select unnest(${withMembers('ids')}) from recent)
          and i.opened_at < coalesce(($5::jsonb ->> i.monitor)::timestamptz, 'infinity')
        group by 1 order by is_open desc, newest desc limit $3),
     wanted as (
       select key, id from groups, unnest(ids) with ordinality as member (id, place)
        order by is_open desc, (is_open and place = 1) desc, newest desc, place limit ${MAX_OUTAGES})
     select i.id, i.monitor, wanted.key as "group", i.kind, i.opened_at as "openedAt", i.resolved_at as "resolvedAt",
            jsonb_array_length(i.summary -> 'regionsDown') as "regionsDown",
            jsonb_array_length(i.summary -> 'regions') as regions,
            i.summary -> 'regionsDown' as affected,
            i.summary ? 'unobserved' or ${WAS_STOPPED} as "isUnobserved",
            i.summary #>> '{unsigned,part}' as unsigned,
            (select coalesce(jsonb_agg(jsonb_build_object('at', to_char(r.recorded_at at time zone 'UTC', ${TIMESTAMP}),
                                'decidedAt', case when is_restated then to_char(i.resolved_at at time zone 'UTC', ${TIMESTAMP})
                                                  else predicate -> 'rounds' -> -1 ->> 'closedAt' end,
                                'step', case when is_restated then 'resolve' else r.step end,
                                'digest', encode(r.digest, 'hex'),
                                'verdict', case when r.step in ('open', 'update') then predicate ->> 'verdict' end)
                              order by r.step_number), '[]')
               from record r, lateral (select ${PREDICATE} as predicate) as signed,
                    lateral (select r.step = 'amend' and i.verdict = 'up' and i.summary ? 'unsigned' as is_restated) as kind
              -- Of the amendments, only the one that closes it is a step.
              where r.incident = i.id
                and (r.step <> 'amend' or predicate ->> 'resolvedAt' = predicate ->> 'recordedAt')) as steps,
            ${publicNotesWhere('n.incident = i.id')} as notes
       from wanted join incident i using (id)`,
    [monitors, since, limit, also, JSON.stringify(Object.fromEntries(before))],
  );
  return rows.toSorted((a, b) => (a.id < b.id ? 1 : -1));
}

/** Until the end of the transaction, the page is not changed, and nobody else adds subscribers to it. */
export async function lockStatusPage(tx: Queryable, id: string): Promise<void> {
  await tx.query('select from status_page where id = $1 for no key update', [id]);
}
