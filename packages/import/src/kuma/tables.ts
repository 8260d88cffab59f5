/** Joins the tables of Uptime Kuma's database. The caller supplies the reader. */
import { jsonOf, listOf, numberOf, textOf, type Fields } from '../values.ts';
import type { KumaSource } from './kuma.ts';

/** `rowsOf` returns all rows by id, and none for a table that an older release lacks. */
export async function readKumaTables(
  rowsOf: (table: string) => Promise<readonly Fields[]> | readonly Fields[],
): Promise<KumaSource> {
  const tags = await rowsOf('tag');
  const tagged = await rowsOf('monitor_tag');
  const notified = await rowsOf('monitor_notification');
  const maintained = await rowsOf('monitor_maintenance');
  const proxies = await rowsOf('proxy');
  const daemons = await rowsOf('docker_host');
  const settings = await rowsOf('setting');
  const setting = (key: string) => where(settings, 'key', key)[0]?.['value'];
  return {
    monitors: (await rowsOf('monitor')).map((monitor) => ({
      ...monitor,
      tags: where(tagged, 'monitor_id', monitor['id']).flatMap((row) =>
        where(tags, 'id', row['tag_id']).map(({ name }) => ({ name, value: row['value'] })),
      ),
      notifications: where(notified, 'monitor_id', monitor['id']).map(
        (row) => row['notification_id'],
      ),
      proxy: where(proxies, 'id', monitor['proxy_id'])[0] ?? null,
      daemon: where(daemons, 'id', monitor['docker_host'])[0] ?? null,
    })),
    notifications: await rowsOf('notification'),
    maintenance: (await rowsOf('maintenance')).map((row) => ({
      ...row,
      monitors: where(maintained, 'maintenance_id', row['id']).map((one) => one['monitor_id']),
    })),
    pages: await rowsOf('status_page'),
    groups: byWeight(await rowsOf('group')),
    members: byWeight(await rowsOf('monitor_group')),
    // Settings are JSON.
    timezone: textOf(textOf(setting('serverTimezone'))?.replace(/^"|"$/g, '')),
    expiryDays: {
      certificate: listOf(jsonOf(setting('tlsExpiryNotifyDays'))),
      domain: listOf(jsonOf(setting('domainExpiryNotifyDays'))),
    },
  };
}

const where = (rows: readonly Fields[], column: string, value: unknown): Fields[] =>
  rows.filter((row) => row[column] === value);

const byWeight = (rows: readonly Fields[]): Fields[] =>
  rows.toSorted((a, b) => (numberOf(a['weight']) ?? 0) - (numberOf(b['weight']) ?? 0));
