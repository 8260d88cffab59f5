/** The append-only audit log. Each entry is written in the same transaction as its change. */
import type { AuditResource, Uuid7 } from '@trustmonitor/protocol';
import { textArray } from './arrays.ts';
import type { Queryable } from './database.ts';

/** Who requested a change, and the details needed to trace the request. */
export interface Actor {
  /** An email address, the name of a token, or `system`. */
  readonly name: string;
  readonly address: string | null;
  readonly requestId: string | null;
  /** The token that authorised the request, if one did. */
  readonly token?: Uuid7;
}

/** The actor for the coordinator's automatic changes. */
export const SYSTEM: Actor = { name: 'system', address: null, requestId: null };

export interface AuditEntry {
  readonly actor: Actor;
  /** `monitor.created`, `monitor.updated`, ... */
  readonly action: string;
  readonly subject: string;
  readonly detail?: Readonly<Record<string, unknown>>;
  /** Hex SHA-256 of the subject's canonical JSON before and after the change. */
  readonly before?: string | null;
  readonly after?: string | null;
}

const buildNames = (token: string, detail: string, writtenAt: string): string =>
  `jsonb_strip_nulls(name_audit_actor(actor, ${token}, ${writtenAt})
     || jsonb_build_object('subjectName', name_audit_subject(action, subject, ${detail}, ${writtenAt})))`;

/** An entry's names. Earlier releases recorded none, so theirs are found from what is still stored. */
export const AUDIT_NAMES = `coalesce(names, ${buildNames('null', 'detail', 'at')})`;

export type AuditNames = Pick<
  AuditResource,
  'actorKind' | 'actorName' | 'actorToken' | 'subjectName'
>;

/** Also records what the actor and the subject are called now (`name-audit-subject.sql`). */
export function insertAudit(tx: Queryable, entry: AuditEntry): Promise<void> {
  return insertAudits(tx, [entry]);
}

export async function insertAudits(tx: Queryable, entries: readonly AuditEntry[]): Promise<void> {
  if (entries.length === 0) return;
  await tx.query(
    `insert into audit (actor, address, request_id, action, subject, detail, before, after, names)
     select actor, address, request_id, action, subject, detail::jsonb,
            decode(before, 'hex'), decode(after, 'hex'),
            ${buildNames('token', 'detail::jsonb', 'null')}
       from unnest($1::text[], $2::text[], $3::text[], $4::text[], $5::text[], $6::text[],
                   $7::text[], $8::text[], $9::uuid[])
            with ordinality
            as e (actor, address, request_id, action, subject, detail, before, after, token, place)
      order by place`,
    [
      entries.map(({ actor }) => actor.name),
      entries.map(({ actor }) => actor.address),
      entries.map(({ actor }) => actor.requestId),
      entries.map(({ action }) => action),
      entries.map(({ subject }) => subject),
      textArray(entries.map(({ detail }) => JSON.stringify(detail ?? {}))),
      entries.map(({ before }) => before ?? null),
      entries.map(({ after }) => after ?? null),
      entries.map(({ actor }) => actor.token ?? null),
    ],
  );
}

export interface AuditFilter {
  readonly actor: string | null;
  readonly action: string | null;
  readonly subject: string | null;
  /** Time range: `from` is inclusive, `to` exclusive. */
  readonly from: Date | null;
  readonly to: Date | null;
  readonly before: Uuid7 | null;
}

/** One page, newest first. */
export async function selectAuditPage(
  db: Queryable,
  filter: AuditFilter,
  limit: number,
): Promise<AuditResource[]> {
  type Row = Omit<AuditResource, 'at' | keyof AuditNames> & { at: Date; names: AuditNames };
  const { rows } = await db.query<Row>(
    `select uid as id, at, actor, action, subject, detail, address, request_id as "requestId",
            encode(before, 'hex') as before, encode(after, 'hex') as after, ${AUDIT_NAMES} as names
       from audit
      where ($1::text is null or actor = $1) and ($2::text is null or action = $2)
        and ($3::text is null or subject = $3) and ($4::uuid is null or uid < $4)
        and ($5::timestamptz is null or at >= $5) and ($6::timestamptz is null or at < $6)
      order by uid desc limit $7`,
    [filter.actor, filter.action, filter.subject, filter.before, filter.from, filter.to, limit],
  );
  return rows.map(({ names, ...row }) => ({ ...row, ...names, at: row.at.toISOString() }));
}
