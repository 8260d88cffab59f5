/** Leaves the database as release 0.11.0 writes it, which knows no clients. */
import type { TestNetwork } from './network.ts';

export async function forgetClients({ sql }: TestNetwork): Promise<void> {
  await sql.rows(
    `with monitors as (update monitor set client = null),
          tenures as (update tenure set client = null, is_assigned = null),
          pages as (update status_page set client = null, is_assigned = null),
          slas as (update sla set client = null, is_assigned = null),
          channels as (update limited_channel set client = null, is_assigned = null)
     delete from client`,
  );
}
