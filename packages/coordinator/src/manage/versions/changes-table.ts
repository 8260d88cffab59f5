/** The audit entries that changed one resource. */
import type { FieldChange, Uuid7 } from '@trustmonitor/protocol';
import { AUDIT_NAMES, type AuditNames } from '../../platform/store/audit.ts';
import type { Queryable } from '../../platform/store/database.ts';

export interface StoredChange {
  readonly id: Uuid7;
  readonly at: Date;
  readonly actor: string;
  readonly names: AuditNames;
  readonly action: 'create' | 'update' | 'delete';
  readonly isRestored: boolean;
  /** Null in entries from before differences were recorded. */
  readonly fields: FieldChange[] | null;
  /** The definition after the change, without its hidden fields. A monitor has `revision` instead. */
  readonly version: object | null;
  readonly revision: number | null;
  /** The `version` of the change before it. */
  readonly previous: object | null;
}

/** One page, newest first. `kind` begins the actions of that resource. */
export async function selectChangePage(
  db: Queryable,
  { kind, id, before }: { kind: string; id: string; before: Uuid7 | null },
  limit: number,
): Promise<StoredChange[]> {
  const { rows } = await db.query<StoredChange>(
    `select uid as id, at, actor, ${AUDIT_NAMES} as names,
            case when after is null then 'delete' when before is null then 'create' else 'update' end
              as action, audit.action = 'monitor.restored' as "isRestored",
            detail -> 'fields' as fields, detail -> 'version' as version,
            (detail ->> 'revision')::int as revision,
            lead(detail -> 'version') over (order by audit.id desc) as previous
       from audit
      where subject = $2 and split_part(action, '.', 1) = $1
        and (detail ? 'fields' or before is not null or after is not null)
        -- The SLA of a monitor has the same actions, without fields, and may have the same id.
        and ($1 <> 'sla' or detail ? 'fields')
        and ($3::uuid is null or audit.id < (select id from audit where uid = $3))
      order by audit.id desc limit $4`,
    [kind, id, before, limit],
  );
  return rows;
}
