/** The settings that a coordinator would load for a world's targets. */
import type { AlertFacts, ChannelFacts, RoutingConfig, Subject } from '@trustmonitor/alerting';
import type { Target } from './night.ts';
import { CHANNELS, listCallees, RULES, WEBHOOK } from './people.ts';
import type { Setup } from './setup.ts';

export const ROUTES = ['wakes', 'rings', 'chats', 'missing'] as const;
export type Route = keyof typeof RULES;

export interface Watched extends Target {
  route: Route;
  host?: string | undefined;
  facts?: Partial<AlertFacts>;
  intervalMs?: number;
  planned?: boolean;
  isQuiet?: boolean;
  /** Its quiet hours let a critical alert pass. */
  isQuietBelowCritical?: boolean;
}

interface Now {
  readonly edits: number;
  readonly shift: number;
  readonly failing: readonly string[];
  readonly ackEndsMs: ReadonlyMap<string, number>;
}

/** Two rounds, plus 5 seconds. */
export const RECOVERS_WITHIN_MS = 65_000;

const QUIET = { quietHours: { from: '00:00', to: '05:00', timezone: 'UTC' } };
const BELOW_CRITICAL = { quietHours: { ...QUIET.quietHours, minSeverity: 'critical' } } as const;
const OWN_ALERTS = [
  { notify: 'rotation:primary', afterMs: 0, remindEveryMs: null, onResolve: true },
];
const ALWAYS = { fromMs: 0, untilMs: Date.parse('2080-01-01T00:00:00Z') };

export const select = ({ id, client, team, route, isQuiet, isQuietBelowCritical }: Watched) => ({
  id,
  group: client ?? null,
  labels: { route, quiet: isQuiet ? 'all' : isQuietBelowCritical ? 'some' : 'no' },
  teams: [team],
});

export function configure(
  targets: ReadonlyMap<string, Watched>,
  { day, batching, clients = new Map() }: Setup,
  { edits, shift, ackEndsMs, failing }: Now,
): RoutingConfig {
  const all = [...targets.values()];
  const having = (flag: keyof Watched) =>
    all.filter((one) => one[flag] === true).map(({ id }) => id);
  // A copy, because delivery reads a turn's configuration after the night has gone on.
  const planned = new Set(having('planned'));
  const routes = Object.entries(RULES).flatMap(([route, rule]) => [
    { match: { labels: { route, quiet: 'all' } }, ...rule, ...QUIET },
    { match: { labels: { route, quiet: 'some' } }, ...rule, ...BELOW_CRITICAL },
    // A route that continues takes nothing away from the next.
    { match: { labels: { route } }, notify: [], continue: true },
    { match: { labels: { route } }, ...rule },
  ]);
  const channels = [...CHANNELS].map(([id, one]): [string, ChannelFacts] => [
    id,
    one.isPersonal && failing.includes(id) ? { ...one, isFailing: true } : one,
  ]);
  const describe = (one: Watched): Subject => ({
    revision: '',
    life: 'watched',
    monitor: select(one),
    dependsOn: [...one.needs],
    settleMs: RECOVERS_WITHIN_MS,
    alerts: one.hasOwnAlerts ? OWN_ALERTS : null,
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
    channels: new Map([...channels, WEBHOOK, ...clients]),
    failingChannels: failing,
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
        alerts: describe(one).alerts,
        members: new Set(one.members),
        failingChannels: failing,
      })),
    silences: all.flatMap(({ id, silencedUntilMs: untilMs }) =>
      untilMs === undefined
        ? []
        : { id, match: { monitors: [id] }, reason: '', fromMs: 0, untilMs },
    ),
    mutesOf: ({ id }) =>
      planned.has(id) ? [{ kind: 'maintenance', by: id, why: '', ...ALWAYS }] : [],
    regionsOut: new Map(having('isDrained').map((id) => [`near-${id}`, 'it is drained'])),
  };
}
