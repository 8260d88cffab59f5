/** A shop's monitors in Uptime Kuma's format, with synthetic history, for realistic pages. */
import { execFileSync } from 'node:child_process';
import { Sql } from '../../packages/coordinator/test/support/database.ts';
import { packMinutes } from '../../packages/coordinator/test/support/minutes.ts';

const GROUPS = {
  Shop: 'Checkout,Cart,Search,Product pages,Reviews,Wish list,Accounts,Gift cards',
  APIs: 'Orders API,Payments API,Stock API,Prices API,Shipping API,Tax API,Partner API,Webhooks',
  Content: 'Blog,Help centre,Images,Videos,Downloads,Newsletter,Careers,Press',
  Internal: 'Wiki,Git,CI,Registry,Dashboards,Tickets,Single sign-on,VPN portal',
  Warehouse: 'Scanners,Labels,Returns,Picking,Packing,Routing,Suppliers,Inventory',
};

/** Forty monitors under `url`, except that Checkout uses `checkoutUrl`. Needs sqlite3. */
export function writeKumaDatabase(file: string, url: string, checkoutUrl: string): void {
  const rows = Object.entries(GROUPS).flatMap(([group, names], i) => [
    `(${i * 10 + 1}, '${group}', 'group', null, null)`,
    ...names.split(',').map((name, n) => {
      const own = name === 'Checkout' ? checkoutUrl : url + name.toLowerCase().replace(' ', '-');
      return `(${i * 10 + n + 2}, '${name}', 'http', '${own}', ${i * 10 + 1})`;
    }),
  ]);
  const input = `create table monitor (id integer primary key, name, type, url, parent);
    insert into monitor values ${rows.join(', ')};`;
  execFileSync('sqlite3', ['-bail', file], { input });
}

export async function inventPast(databaseUrl: string, regions: readonly string[]): Promise<void> {
  const sql = new Sql(databaseUrl);
  for (const [unit, count] of [
    ['minute', 120],
    ['hour', 48],
    ['day', 90],
  ] as const) {
    const buckets = `monitor m, generate_series(1, ${count}) n,
      lateral (select date_trunc('${unit}', now(), 'UTC') - n * interval '1 ${unit}' as at) t`;
    await sql.rows(
      `insert into verdict_${unit} select id, at, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0 from ${buckets}
       on conflict do nothing`,
    );
    await sql.rows(
      `insert into rollup_${unit} select id, region, at, 1, 0, 0, 0, null, us, array[latency_bucket(us)], '{1}'
         from ${buckets}, unnest($1::text[]) with ordinality r (region, i),
              lateral (select i * 9000 + hashtext(id || region || n) % 3000 as us) u
       on conflict do nothing`,
      [regions],
    );
  }
  await packMinutes(sql);
  // One day in sixty begins with an outage of seven minutes.
  await sql.rows(
    `insert into timeline (monitor, at_ms, state)
     select id, extract(epoch from date_trunc('day', now(), 'UTC')) * 1000 - n * 86400000::bigint + after_ms, state
       from monitor, generate_series(2, 91) n, (values (0, 'down'), (420000, 'up')) c (after_ms, state)
      where n = 91 or hashtext(id || n) % 60 = 0
     union all
     select id, extract(epoch from created_at) * 1000, 'unwatched' from monitor
     on conflict do nothing`,
  );
  await sql.rows(`update monitor set created_at = created_at - interval '100 days'`);
  await sql.close();
}
