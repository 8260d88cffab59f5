/** A shop's monitors in Uptime Kuma's format, with synthetic history, for realistic pages. */
import { execFileSync } from 'node:child_process';
import { Sql } from '../../packages/coordinator/test/support/database.ts';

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
  for (const [unit, count, ms] of [
    ['minute', 120, 60_000],
    ['hour', 48, 3_600_000],
    ['day', 90, 86_400_000],
  ] as const) {
    const buckets = `monitor m, generate_series(1, ${count}) n,
      lateral (select date_trunc('${unit}', now(), 'UTC') - n * interval '1 ${unit}' as at) t`;
    await sql.rows(
      `insert into verdict_${unit} select id, at, 2, 0, 0, sign(bad), 0, ${ms} - bad, 0, 0, bad, 0 from ${buckets},
         lateral (select case when '${unit}' = 'day' and hashtext(id || n) % 60 = 0 then 420000 else 0 end as bad) b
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
  await sql.close();
}
