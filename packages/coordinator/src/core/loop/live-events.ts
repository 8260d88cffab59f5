/** Turns a commit's decisions into live events. */
import { formatTimestamp, type LiveEvent } from '@trustmonitor/protocol';
import type { Decisions } from '../rounds/decisions.ts';

const TYPES = {
  open: 'incident.opened',
  update: 'incident.updated',
  resolve: 'incident.resolved',
} as const;

export function listLiveEvents(decisions: Decisions): LiveEvent[] {
  const latencies = indexLatencies(decisions);
  return [
    ...decisions.votes.map(({ scheduled, effect }): LiveEvent => {
      const { round, region, agent, vote } = effect;
      const at = formatTimestamp(effect.at);
      const monitor = scheduled.definition.id;
      const latencyUs = latencies.get(`${round}/${agent}`) ?? null;
      return { type: 'vote.cast', at, monitor, round, region, agent, vote, latencyUs };
    }),
    ...decisions.verdicts.map(({ scheduled, effect }): LiveEvent => {
      const { round, from, to } = effect;
      const at = formatTimestamp(effect.at);
      return { type: 'verdict.changed', at, monitor: scheduled.definition.id, round, from, to };
    }),
    ...decisions.incidents.map(({ scheduled, effect }): LiveEvent => {
      const { step, verdict, incident } = effect;
      const at = formatTimestamp(effect.at);
      const monitor = scheduled.definition.id;
      return { type: TYPES[step], at, incident: incident.id, monitor, verdict };
    }),
  ];
}

/** Latencies of counted results by round and agent. Skips 0, which means no probe ran. */
function indexLatencies({ results }: Decisions): Map<string, number> {
  return new Map(
    results.flatMap(({ result: { round, agent, phases }, counted }): [string, number][] =>
      counted && phases.totalUs > 0 ? [[`${round}/${agent}`, phases.totalUs]] : [],
    ),
  );
}
