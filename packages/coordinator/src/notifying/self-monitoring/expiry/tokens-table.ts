/** API tokens that expire. */
import type { Queryable } from '../../../platform/store/database.ts';

interface ExpiringToken {
  readonly id: string;
  readonly name: string;
  readonly createdAt: Date;
  readonly expiresAt: Date;
}

/** The first hundred to expire, except short-lived tokens and those that expired over a week ago. */
export async function selectExpiringTokens(db: Queryable): Promise<ExpiringToken[]> {
  const { rows } = await db.query<ExpiringToken>(
    `select uid as id, name, created_at as "createdAt", expires_at as "expiresAt" from token
      where revoked_at is null and expires_at > created_at + interval '49 hours'
        and expires_at > $now - interval '7 days'
      order by expires_at limit 100`,
  );
  return rows;
}
