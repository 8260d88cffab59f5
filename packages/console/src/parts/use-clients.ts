/** The clients, for those who may read them. */
import { route } from '@trustmonitor/client';
import type { ClientResource, MonitorUptime } from '@trustmonitor/protocol';
import { useIsLimited } from '../session.tsx';
import { getAll } from '../api/client.ts';
import { useRead, type Resource } from '../api/resource.ts';

/** Empty for a person who is limited to teams. */
export function useClients(which: { removed?: true } = {}): Resource<readonly ClientResource[]> {
  const [path, isLimited] = [route('/v1/clients', which), useIsLimited()];
  const read = useRead(isLimited ? null : `all ${path}`, (signal) =>
    getAll(path, Infinity, signal),
  );
  return isLimited ? { ...read, data: [] } : read;
}

/** The id stands in for a name that the user may not read. */
export function useClientNames(): (id: string) => string {
  const names = new Map(useClients().data?.map(({ id, name }) => [id, name]));
  return (id) => names.get(id) ?? id;
}

/** The clients that have any of these monitors. */
export function listOwners(
  clients: readonly ClientResource[],
  monitors: readonly MonitorUptime[],
): ClientResource[] {
  const ids = new Set(monitors.map(({ client }) => client));
  return clients.filter(({ id }) => ids.has(id));
}
