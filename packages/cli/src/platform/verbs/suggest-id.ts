/** "Did you mean" for the id of a resource. */
import {
  isTrustMonitorError,
  nearest,
  TrustMonitorError,
  type DescribedKind,
} from '@trustmonitor/protocol';
import type { ApiClient } from '../api/client.ts';

/** Rethrows the error of reading `id`. */
export async function suggestId(
  error: unknown,
  api: ApiClient,
  kind: DescribedKind,
  id: string,
): Promise<never> {
  if (!isTrustMonitorError(error, 'not_found') || kind.isSingle) throw error;
  const all = (await api.section(kind, { limit: 1_000 }).catch(() => [])) as { id: string }[];
  const meant = nearest(
    id,
    all.map((one) => one.id),
  );
  if (meant === undefined) throw error;
  throw new TrustMonitorError('not_found', `${error.message}; did you mean ${meant}?`, {
    hint: error.hint,
  });
}
