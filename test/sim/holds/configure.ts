/** The settings that a coordinator would load for a world's targets. */
import type { AlertFacts, RoutingConfig, Subject } from '@trustmonitor/alerting';
import type { Target } from './night.ts';
import { CHANNELS, listCallees, RULES } from './people.ts';
import type { Setup } from './setup.ts';

export const ROUTES = ['wakes', 'rings', 'chats', 'missing'] as const;
export type Route = (typeof ROUTES)[number];

export interface Watched extends Target {
  route: Route;
  host?: string | undefined;
  facts?: Partial<AlertFacts>;
  intervalMs?: number;
  /** A silence stays in the settings after it has expired. */
  silencedUntilMs?: number;
  planned?: boolean;
  isQuiet?: boolean;
}

interface Now {
  readonly edits: number;
  readonly shift: number;
  readonly ackEndsMs: ReadonlyMap<string, number>;
}

const QUIET = { quietHours: { from: '00:00', to: '05:00', timezone: 'UTC' } };
const ALWAYS = { fromMs: 0, untilMs: Date.parse('2080-01-01T00:00:00Z') };

export const select = ({ id, client, team, route, isQuiet }: Watched) => ({
  id,
  group: client ?? null,
  labels: { route, quiet: String(isQuiet) },
  teams: [team],
});

export function configure(
  targets: ReadonlyMap<string, Watched>,
  { day, batching, clients = new Map() }: Setup,
  { edits, shift, ackEndsMs }: Now,
): RoutingConfig {
  const all = [...targets.values()];
  const having = (flag: keyof Watched) =>
    all.filter((one) => one[flag] === true).map(({ id }) => id);
  const routes = ROUTES.flatMap((route) => [
    { match: { labels: { route, quiet: 'true' } }, ...RULES[route], ...QUIET },
    { match: { labels: { route } }, ...RULES[route] },
  ]);
  const describe = (one: Watched): Subject => ({
    revision: '',
    life: 'watched',
    monitor: select(one),
    dependsOn: one.needs,
    settleMs: 65_000,
    alerts: null,
    rule: one.members.length === 0 ? null : { members: [...one.members], downWhen: 'all' },
  });
  return {
    version: `${edits} ${all.length}`,
    tree: {
      groupIntervalMs: 0,
      ...batching,
      // As in the manual's example, the route inherits the time zone.
      ...(day && { timezone: day.rule.timezone }),
      routes: day ? [{ hours: day.rule.hours, ...RULES.chats }, ...routes] : routes,
    },
    channels: new Map([...CHANNELS, ...clients]),
    callees: listCallees(shift),
    ackEndsMs,
    subjects: new Map(all.map((one) => [one.id, describe(one)])),
    unknown: new Set(having('isUnobserved')),
    burnCauses: new Map(
      all.flatMap(({ down, symptomOf }) =>
        down && symptomOf ? [[down.key, { explainers: [symptomOf], burners: null }]] : [],
      ),
    ),
    composites: all
      .filter((one) => one.members.length > 0 && !one.isUnobserved)
      .map((one) => ({
        monitor: select(one),
        alerts: null,
        members: new Set(one.members),
        failingChannels: [],
      })),
    silences: all.flatMap(({ id, silencedUntilMs: untilMs }) =>
      untilMs === undefined
        ? []
        : { id, match: { monitors: [id] }, reason: '', fromMs: 0, untilMs },
    ),
    mutesOf: ({ id }) =>
      targets.get(id)?.planned ? [{ kind: 'maintenance', by: id, why: '', ...ALWAYS }] : [],
    regionsOut: new Map(having('isDrained').map((id) => [`near-${id}`, 'it is drained'])),
  };
}
