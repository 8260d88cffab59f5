import Type, { type Static } from 'typebox';
import { Count, Nullable, Slug, Strict, Timestamp } from '../schema.ts';
import { AnomalyKind } from '../monitors/anomalies.ts';

/** Successful but unusual responses. Not an incident, and not signed. */
export const AnomalyResource = Strict({
  kind: AnomalyKind,
  since: Timestamp,
  /** The observation, its regions and the baseline. */
  summary: Type.String(),
  /** The median of the regions' z-scores; null for `shape`. */
  z: Nullable(Type.Number()),
  regions: Type.Array(Slug),
});
export type AnomalyResource = Static<typeof AnomalyResource>;

/** Microseconds. A deviation is what one standard deviation adds to the median. */
const HourlyBaseline = Strict({ medianUs: Count, deviationUs: Count });

const RegionBaseline = Strict({
  region: Slug,
  /** Null until there are enough samples. */
  usual: Nullable(
    Strict({
      medianUs: Count,
      deviationUs: Count,
      meanUs: Count,
      samples: Count,
      /** The baseline for this hour of the day; null for the first seven days. */
      hourly: Nullable(HourlyBaseline),
    }),
  ),
  /** The time of the oldest sample. */
  since: Nullable(Timestamp),
  /** The z-score of the latest response. */
  z: Nullable(Type.Number()),
});

/** One aspect of a response's shape, such as its content type. */
const FacetBaseline = Strict({
  facet: Type.Enum(['status', 'redirect', 'type', 'json', 'size', 'headers', 'body']),
  /** Whether a new value would be an anomaly; false while still learning. */
  steady: Type.Boolean(),
  /**
   * The usual values, newest last: approximate bytes for `size`, and a digest for `json`, `headers`
   * and `body`. An empty string means absent.
   */
  values: Type.Array(Type.String()),
  /** When the latest value was learnt. */
  since: Timestamp,
});

/** A monitor's baselines: latency per region, and response shape. */
export const BaselineResource = Strict({
  monitor: Slug,
  at: Timestamp,
  anomalies: Type.Array(AnomalyResource),
  regions: Type.Array(RegionBaseline),
  /** Shared by all regions, which may each see different values. */
  form: Type.Array(FacetBaseline),
});
export type BaselineResource = Static<typeof BaselineResource>;
