/** A monitor's anomaly settings, for responses that are successful but unusual. */
import Type, { type Static } from 'typebox';
import { Strict } from '../schema.ts';

/** `off`: no baseline. `show`: visible in the API and metrics. `alert`: also notifies. */
const AnomalyMode = Type.Enum(['off', 'show', 'alert']);
const Z = Type.Number({ minimum: 1, maximum: 100 });
const Times = Type.Number({ minimum: 1.1, maximum: 1_000 });
const Rounds = Type.Integer({ minimum: 1, maximum: 100 });

export const AnomalyPolicy = Strict({
  mode: AnomalyMode,
  /** Standard deviations above the baseline. */
  z: Z,
  /** A multiple of the mean. */
  times: Times,
  /** Rounds that must show it. */
  rounds: Rounds,
  /** The mode for response shapes. Default: `mode`. */
  shape: Type.Optional(AnomalyMode),
});
export type AnomalyPolicy = Static<typeof AnomalyPolicy>;

export const AnomaliesInput = Type.Union(
  [
    AnomalyMode,
    Strict({
      mode: Type.Optional(AnomalyMode),
      z: Type.Optional(Z),
      times: Type.Optional(Times),
      rounds: Type.Optional(Rounds),
      shape: Type.Optional(AnomalyMode),
    }),
  ],
  { description: 'How to handle anomalous responses; see docs/warnings.md#anomalies.' },
);
export type AnomaliesInput = Static<typeof AnomaliesInput>;

const DEFAULTS: AnomalyPolicy = { mode: 'show', z: 3, times: 5, rounds: 3 };

export function anomalyPolicyOf(monitor: {
  readonly anomalies?: AnomalyPolicy | undefined;
}): AnomalyPolicy {
  return monitor.anomalies ?? DEFAULTS;
}

export function anomalyModeOf(
  monitor: Parameters<typeof anomalyPolicyOf>[0],
  kind: AnomalyKind,
): AnomalyPolicy['mode'] {
  const { mode, shape } = anomalyPolicyOf(monitor);
  return kind === 'shape' ? (shape ?? mode) : mode;
}

/** Omits a default policy, so that older monitors stay unchanged. */
export function completeAnomalies(input: AnomaliesInput | undefined): {
  anomalies?: AnomalyPolicy;
} {
  const given = typeof input === 'string' ? { mode: input } : (input ?? {});
  const policy = { ...DEFAULTS, ...given };
  // Drop a redundant setting.
  const { shape, ...others } = policy;
  const complete = shape === undefined || shape === policy.mode ? others : policy;
  const isDefault =
    complete === others &&
    Object.entries(DEFAULTS).every(
      ([name, value]) => others[name as keyof typeof others] === value,
    );
  return isDefault ? {} : { anomalies: complete };
}

export const AnomalyKind = Type.Enum(['latency', 'shape']);

export type AnomalyKind = Static<typeof AnomalyKind>;
