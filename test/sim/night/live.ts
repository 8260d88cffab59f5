/** Takes a night through the real router, with people who may acknowledge their first page. */
import type { AlertChange, ChannelFacts, Item, RoutingConfig } from '@trustmonitor/alerting';
import { NO_ALERTS, route } from '@trustmonitor/alerting/routing';
import { EPOCH_MS, Simulation } from '../kernel/simulation.ts';
import { MINUTE, NIGHT_MS, TEAMS, type Outage } from './draw.ts';

export interface Heard extends Item {
  readonly channel: string;
  readonly atMs: number;
}

interface Options {
  readonly by?: { readonly route: typeof route };
  readonly hasGroups?: boolean;
  /** Who acknowledges, and how long after their first page. */
  readonly answer?: { readonly by: string; readonly afterMs: number };
}

/** Each person of a team is in one step of two passes. The expert is paged once, for some monitors of any team. */
export const PAGES: ReadonlyMap<string, number> = new Map([
  ...TEAMS.flatMap((team) => [`${team}-first`, `${team}-second`]).map((one) => [one, 2] as const),
  ['expert', 1],
]);

function configure(hasGroups: boolean): RoutingConfig {
  const phone = {
    maxItems: 100,
    isPaging: true,
    isPhone: true,
    perGroup: hasGroups ? 'page' : undefined,
  } as const;
  const ofTeams = TEAMS.map((team) => ({
    match: { labels: { team } },
    notify: [`${team}-first`],
    escalate: [{ afterMs: 3 * MINUTE, notify: [`${team}-second`] }],
    repeat: { times: 1, afterMs: 2 * MINUTE },
  }));
  const routes = [
    { notify: ['webhook'], continue: true },
    { match: { labels: { expert: 'yes' } }, notify: ['expert'], continue: true },
    ...ofTeams,
  ];
  return {
    version: '1',
    tree: { groupIntervalMs: 0, routes },
    channels: new Map<string, ChannelFacts>([
      ...[...PAGES.keys()].map((owner) => [owner, { ...phone, owner }] as const),
      ['webhook', { maxItems: 100 }],
    ]),
    subjects: new Map(),
    silences: [],
    regionsOut: new Map(),
    mutesOf: () => [],
  };
}

export function liveNight(
  outages: readonly Outage[],
  { by = { route }, hasGroups = true, answer }: Options = {},
): { heard: Heard[]; acknowledged: string[] } {
  const [sim, config] = [new Simulation(), configure(hasGroups)];
  const facts = new Map(
    outages.map(({ facts: one }) => [one.key, hasGroups ? one : { ...one, signs: [] }]),
  );
  const heard: Heard[] = [];
  const acknowledged: string[] = [];
  const news: AlertChange[] = [];
  let [state, id, dueMs] = [NO_ALERTS, 0, Infinity];
  const emit = (afterMs: number, step: AlertChange['step'], key: string): void =>
    sim.after(afterMs, null, `${key} ${step}`, () => {
      const ack = step === 'acknowledged' && { ack: { by: answer!.by, isForGroup: true } };
      if (ack) acknowledged.push(key);
      news.push({ id: (id += 1), step, facts: { ...facts.get(key)!, ...ack } });
    });
  const turn = (): void => {
    sim.after(1_000, null, 'turn', turn);
    if (news.length === 0 && sim.now < dueMs) return;
    const routed = by.route(state, { atMs: sim.now, news: news.splice(0) }, config);
    [state, dueMs] = [routed.state, routed.nextAtMs ?? Infinity];
    for (const { key } of routed.inheritedAcks) emit(0, 'acknowledged', key);
    for (const { channel, items } of routed.sends) {
      if (channel === answer?.by && !heard.some((one) => one.channel === channel))
        emit(answer.afterMs, 'acknowledged', items[0]!.alert);
      heard.push(...items.map((item) => ({ ...item, channel, atMs: sim.now - EPOCH_MS })));
    }
  };
  for (const {
    facts: { key },
    openedAtMs,
    resolvedAtMs,
  } of outages) {
    emit(openedAtMs, 'opened', key);
    if (resolvedAtMs < Infinity) emit(resolvedAtMs, 'resolved', key);
  }
  turn();
  sim.run(EPOCH_MS + NIGHT_MS, () => undefined);
  return { heard, acknowledged };
}
