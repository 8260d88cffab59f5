/** Most networks use few of the router's settings, so one statement tells which are worth reading. */
import type { Queryable } from '../../platform/store/database.ts';

const SELECTS = {
  tree: 'select from routing',
  maintenance: 'select from maintenance_occurrence where ends_at > $1 and starts_at <= $1',
  quarantine: 'select from quarantine',
  drains: 'select from drain',
  silences: 'select from silence where ended_at is null and ends_at > $1',
  channels: 'select from channel',
  limited: 'select from limited_channel',
  formers: 'select from former_destination',
  people: 'select from account',
  rotations: 'select from rotation',
  teams: 'select from team',
};

export type SettingsInUse = Readonly<Record<keyof typeof SELECTS, boolean>>;

export async function selectSettingsInUse(db: Queryable, atMs: number): Promise<SettingsInUse> {
  const columns = Object.entries(SELECTS).map(([name, select]) => `exists (${select}) as ${name}`);
  const { rows } = await db.query<SettingsInUse>(`select ${columns.join(', ')}`, [new Date(atMs)], {
    isPrepared: true,
  });
  return rows[0] as SettingsInUse;
}
