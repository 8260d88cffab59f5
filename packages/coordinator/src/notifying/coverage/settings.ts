/** Everything besides the monitors that decides who is notified, stored or as a change would leave it. */
import type { RoutingConfig, Subject } from '@trustmonitor/alerting';
import type { Routing, Source } from '@trustmonitor/protocol';
import { selectSealedChannels } from '../../platform/store/channels.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { confineRoutes, selectTeams } from '../../platform/teams/index.ts';
import { selectRouting } from '../../messages/routing-table.ts';
import { listCalleeRoles } from '../../recipients/on-call/callees.ts';
import { readKnown, recipientsAt, type Known } from '../routing/config.ts';
import { selectSlos, type StoredSlo } from '../../alerting/slo/slos-table.ts';
import { selectSources } from '../../alerting/sources/sources-table.ts';
import { selectMailingPages, type MailingPage } from './coverage-table.ts';

export interface Settings {
  readonly known: Known;
  /** As it is written. */
  readonly routing: Routing;
  /** As the router follows it. */
  readonly tree: Routing;
  readonly slos: readonly Pick<StoredSlo, 'definition' | 'claim'>[];
  readonly sources: readonly Source[];
  readonly mailingPages: readonly MailingPage[];
}

export async function readSettings(db: Queryable): Promise<Settings> {
  const shared = await selectSealedChannels(db);
  const known = await readKnown(db, shared);
  return withTree(db, {
    // Without shared channels, the router does not need the teams. Sources do.
    // Limited channels reach nobody who answers, so they close no gap.
    known: { ...known, limited: [], ...(shared.length === 0 && { teams: await selectTeams(db) }) },
    routing: (await selectRouting(db)) ?? {},
    slos: (await selectSlos(db)).map(({ definition, claim }) => ({ definition, claim })),
    sources: (await selectSources(db)).map(({ definition }) => definition),
    mailingPages: await selectMailingPages(db),
  });
}

export async function withTree(db: Queryable, settings: Omit<Settings, 'tree'>): Promise<Settings> {
  const { routing, known } = settings;
  const tree = await confineRoutes(db, routing, (name) => listCalleeRoles(name, known));
  return { ...settings, tree };
}

/** Without silences and maintenance, which are meant and which end. `names`: the people and rotations in use. */
export function buildConfig(
  { tree, known }: Pick<Settings, 'tree' | 'known'>,
  names: readonly string[],
  atMs: number,
  subjects: ReadonlyMap<string, Subject> = new Map(),
): RoutingConfig {
  return {
    ...recipientsAt(tree, names, known, atMs),
    subjects,
    silences: [],
    regionsOut: new Map(),
    mutesOf: () => [],
  };
}

export const hasChannels = ({ known }: Settings): boolean =>
  known.channels.length + known.personal.length > 0;
