/** Holds a closed round against a monitor's baselines, which it updates. An anomaly may start or end. */
import {
  latencyWords,
  middleOf,
  observeForms,
  observeRound,
  oddFormsOf,
  outliersOf,
  shapeWords,
  type FormSample,
  type LatencySample,
} from '@trustmonitor/alerting';
import { anomalyPolicyOf, type Uuid7 } from '@trustmonitor/protocol';
import type { ScheduledMonitor } from '../../core/rounds/scheduler.ts';
import type { Baselines } from './packed.ts';
import { ending, type AnomalyChange } from './changes.ts';

/** What the round's `up` votes measured. */
export interface RoundSamples {
  readonly id: Uuid7;
  readonly latencies: LatencySample[];
  readonly forms: FormSample[];
}

export function judgeLatency(
  scheduled: ScheduledMonitor,
  known: Baselines,
  { latencies }: RoundSamples,
  atMs: number,
): AnomalyChange | null {
  if (known.latency === null) return null;
  const rules = anomalyPolicyOf(scheduled.definition);
  const { state, change } = observeRound(known.latency, atMs, latencies, rules);
  known.latency = state;
  if (change === 'ended') return ending(scheduled, 'latency', atMs, 'usual');
  if (change !== 'began') return null;
  const seen = outliersOf(state);
  return {
    end: null,
    kind: 'latency',
    scheduled,
    atMs,
    reason: latencyWords(seen),
    z: middleOf(seen)?.z ?? null,
    regions: Object.fromEntries(seen.map(({ region, reading }) => [region, reading.usual])),
  };
}

export function judgeShape(
  scheduled: ScheduledMonitor,
  known: Baselines,
  { forms }: RoundSamples,
  atMs: number,
): AnomalyChange | null {
  const rules = anomalyPolicyOf(scheduled.definition);
  const { state, change } = observeForms(known.shape, atMs, forms, rules);
  known.shape = state;
  if (change === 'ended') return ending(scheduled, 'shape', atMs, 'usual');
  if (change === 'accepted') return ending(scheduled, 'shape', atMs, 'accepted');
  if (change !== 'began') return null;
  const seen = oddFormsOf(state);
  return {
    end: null,
    kind: 'shape',
    scheduled,
    atMs,
    reason: shapeWords(seen, state.facets),
    z: null,
    regions: Object.fromEntries(seen.map(({ region }) => [region, null])),
  };
}
