/** Looks up the token that a caller presents. */
import type { Queryable } from '../../platform/store/database.ts';
import { useToken, type StoredToken } from '../../platform/accounts/tokens-table.ts';
import type { TokenCache } from './token-cache.ts';
import { hashToken, isWellFormed } from '../../platform/runtime/token.ts';

/** Null if the token is not valid. A malformed one costs no query. */
export async function findToken(
  db: Queryable,
  text: string,
  cache: TokenCache | null = null,
): Promise<StoredToken | null> {
  if (!isWellFormed(text)) return null;
  const hash = hashToken(text);
  return cache === null ? useToken(db, hash) : cache.useToken(db, hash);
}
