/** The confirmed recovery file and the stored dead man's switch: one row each. */
import type { RecoveryProof } from '@trustmonitor/protocol';
import type { Queryable } from '../../../platform/store/database.ts';

type Confirmation = RecoveryProof & { readonly confirmedAt: Date };

export async function selectConfirmation(db: Queryable): Promise<Confirmation | null> {
  const { rows } = await db.query<Confirmation>(
    `select backup_key_digest as "backupKeyDigest", root_key_id as "rootKeyId", confirmed_at as "confirmedAt"
       from recovery_file`,
  );
  return rows[0] ?? null;
}

export async function upsertConfirmation(tx: Queryable, proof: RecoveryProof): Promise<void> {
  await tx.query(
    `insert into recovery_file (backup_key_digest, root_key_id, confirmed_at) values ($1, $2, $now)
     on conflict (only_row) do update
       set backup_key_digest = excluded.backup_key_digest, root_key_id = excluded.root_key_id,
           confirmed_at = excluded.confirmed_at`,
    [proof.backupKeyDigest, proof.rootKeyId],
  );
}

export async function selectSealedSwitch(db: Queryable): Promise<string | null> {
  const { rows } = await db.query<{ sealed_url: string }>(
    'select sealed_url from dead_man_switch',
    [],
    { isCacheable: true },
  );
  return rows[0]?.sealed_url ?? null;
}

export async function upsertSealedSwitch(tx: Queryable, sealedUrl: string): Promise<void> {
  await tx.query(
    `insert into dead_man_switch (sealed_url) values ($1)
     on conflict (only_row) do update set sealed_url = excluded.sealed_url`,
    [sealedUrl],
  );
}

/** False if there was none. */
export async function deleteSealedSwitch(tx: Queryable): Promise<boolean> {
  return (await tx.query('delete from dead_man_switch')).rowCount === 1;
}
