/** Responses stored for a day by Idempotency-Key. */
import type { Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';

const RETENTION = "interval '24 hours'";

export interface IdempotencyKey {
  readonly token: Uuid7;
  readonly key: string;
}

/** False if the key is taken. `request` is the SHA-256 of the request, in hex. */
export async function claimKey(
  db: Queryable,
  { token, key }: IdempotencyKey,
  request: string,
): Promise<boolean> {
  const { rowCount } = await db.query(
    `insert into idempotency (token, key, request) values ($1, $2, decode($3, 'hex'))
     on conflict (token, key) do update
       set request = excluded.request, status = null, headers = null, sealed_body = null,
           created_at = $now
     where idempotency.created_at < $now - ${RETENTION}`,
    [token, key, request],
  );
  return rowCount === 1;
}

export interface IdempotencyEntry {
  /** SHA-256 of the request, in hex. */
  readonly request: string;
  readonly ageMs: number;
  /** Null while the request is in progress. */
  readonly response: StoredResponse | null;
}

export interface StoredResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly sealedBody: string;
}

export async function selectEntry(
  db: Queryable,
  { token, key }: IdempotencyKey,
): Promise<IdempotencyEntry | null> {
  const { rows } = await db.query<IdempotencyEntry>(
    `select encode(request, 'hex') as request,
            (extract(epoch from $now - created_at) * 1000)::float8 as "ageMs",
            case when status is not null then
              json_build_object('status', status, 'headers', headers, 'sealedBody', sealed_body)
            end as response
       from idempotency where token = $1 and key = $2`,
    [token, key],
  );
  return rows[0] ?? null;
}

export async function storeResponse(
  db: Queryable,
  { token, key }: IdempotencyKey,
  { status, headers, sealedBody }: StoredResponse,
): Promise<void> {
  await db.query(
    `update idempotency set status = $3, headers = $4, sealed_body = $5
      where token = $1 and key = $2`,
    [token, key, status, headers, sealedBody],
  );
}

/** For a rejected request, which changed nothing and may be retried. */
export async function releaseKey(db: Queryable, { token, key }: IdempotencyKey): Promise<void> {
  await db.query('delete from idempotency where token = $1 and key = $2', [token, key]);
}

export async function pruneIdempotency(db: Queryable): Promise<void> {
  await db.query(`delete from idempotency where created_at < $settled - ${RETENTION}`);
}
