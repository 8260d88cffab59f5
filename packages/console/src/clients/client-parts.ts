/** Loads the channels, status pages and SLAs, of which a client has some. */
import type { Channel, NamedSlaResource, StatusPage } from '@trustmonitor/protocol';
import { getAll, hasStatus } from '../api/client.ts';
import { useRead, type Resource } from '../api/resource.ts';

/** Null for what the user may not read. */
export interface Parts {
  readonly channels: readonly Channel[] | null;
  readonly pages: readonly StatusPage[] | null;
  readonly slas: readonly NamedSlaResource[] | null;
}

function unlessForbidden(error: unknown): null {
  if (hasStatus(error, 403)) return null;
  throw error;
}

async function readAll(signal: AbortSignal): Promise<Parts> {
  const [channels, pages, slas] = await Promise.all([
    getAll('/v1/channels', Infinity, signal).catch(unlessForbidden),
    getAll('/v1/status-pages', Infinity, signal).catch(unlessForbidden),
    getAll('/v1/slas', Infinity, signal).catch(unlessForbidden),
  ]);
  return { channels, pages, slas };
}

export const useParts = (): Resource<Parts> =>
  useRead('client parts', readAll, { everyMs: 60_000 });
