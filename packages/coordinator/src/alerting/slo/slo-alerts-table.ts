/** The stored state of burn rate alerts. */
import type { BurnAlertState, BurnCauses } from '@trustmonitor/alerting';
import type { SliStatus } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { dateOf } from '../../platform/store/sql-time.ts';
import type { BurnFigures } from '../../messages/kinds/slo.ts';

export interface StoredBurn {
  readonly slo: string;
  readonly sli: SliStatus['sli'];
  readonly state: BurnAlertState;
  /** When the alert was notified; null if it was not. */
  readonly sinceMs: number | null;
  /** These two are as of the latest evaluation, and null without an open alert. */
  readonly causes: BurnCauses | null;
  readonly figures: BurnFigures | null;
}

type Row = Pick<StoredBurn, 'slo' | 'sli' | 'causes' | 'figures'> &
  BurnAlertState & { since: Date | null };

export async function selectBurns(db: Queryable): Promise<StoredBurn[]> {
  const { rows } = await db.query<Row>('select * from slo_alert order by slo, sli');
  return rows.map(({ slo, sli, since, causes, figures, ...state }) => ({
    slo,
    sli,
    state,
    causes,
    figures,
    sinceMs: since?.getTime() ?? null,
  }));
}

/** Also locks the table until the transaction ends. */
export async function lockBurns(tx: Queryable): Promise<StoredBurn[]> {
  await tx.query('lock table slo_alert in share row exclusive mode');
  return selectBurns(tx);
}

/** Replaces their rows; inactive alerts get none. */
export async function replaceBurns(tx: Queryable, burns: readonly StoredBurn[]): Promise<void> {
  await tx.query(
    `delete from slo_alert a using unnest($1::text[], $2::text[]) as b (slo, sli)
      where a.slo = b.slo and a.sli = b.sli`,
    [burns.map(({ slo }) => slo), burns.map(({ sli }) => sli)],
  );
  const kept = burns.filter(({ state }) => state.firing.length > 0 || state.told !== null);
  await tx.query(
    `insert into slo_alert (slo, sli, firing, told, known, since, causes, figures)
     select b.slo, b.sli, string_to_array(b.firing, ','), b.told, b.known, b.since, b.causes, b.figures
       from unnest($1::text[], $2::text[], $3::text[], $4::text[], $5::text[], $6::timestamptz[],
                   $7::jsonb[], $8::jsonb[])
         as b (slo, sli, firing, told, known, since, causes, figures)`,
    [
      kept.map(({ slo }) => slo),
      kept.map(({ sli }) => sli),
      kept.map(({ state }) => state.firing.join(',')),
      kept.map(({ state }) => state.told),
      kept.map(({ state }) => state.known),
      kept.map(({ sinceMs }) => dateOf(sinceMs)),
      kept.map(({ causes }) => causes && JSON.stringify(causes)),
      kept.map(({ figures }) => figures && JSON.stringify(figures)),
    ],
  );
}
