/** A site's PostgreSQL: its own role and table, reached through a proxy that can fail. */
import { randomBytes } from 'node:crypto';
import { startFaultProxy, type FaultProxy } from '@trustmonitor/testkit/faults';
import pg from 'pg';

export interface SiteDatabase {
  /** Name of the role, and of its table. */
  readonly name: string;
  readonly link: FaultProxy;
  readonly admin: pg.Client;
  /** Writes a row, as the application does. Returns the driver's error message, or null. */
  use(): Promise<string | null>;
  close(): Promise<void>;
}

export async function openSiteDatabase(adminUrl: string): Promise<SiteDatabase> {
  const name = `shop_${randomBytes(4).toString('hex')}`;
  const admin = new pg.Client(adminUrl);
  await admin.connect();
  await admin.query(`create role ${name} login password '${name}';
    create table ${name} (item int); alter table ${name} owner to ${name}`);
  const url = Object.assign(new URL(adminUrl), { username: name, password: name });
  const link = await startFaultProxy({ host: url.hostname, port: Number(url.port) });
  const connectionString = link.through(url.href);
  return {
    name,
    link,
    admin,
    async use() {
      const client = new pg.Client({
        connectionString,
        connectionTimeoutMillis: 2_000,
        lock_timeout: 200,
      });
      client.on('error', () => undefined);
      try {
        await client.connect();
        await client.query(`insert into ${name} (item) values (1)`);
        return null;
      } catch (error) {
        return (error as Error).message;
      } finally {
        await client.end();
      }
    },
    async close() {
      await link.close();
      await admin.query(`rollback; drop table ${name}; drop role ${name}`);
      await admin.end();
    },
  };
}
