/** Metrics of a service's user traffic. */
import Type, { type Static } from 'typebox';
import { GateStage } from '../evidence-schemas/gate.ts';
import { Exemplar } from '../messages/exemplars.ts';
import { TrafficBan } from '../messages/traffic.ts';
import { Count, Millis, Nullable, Slug, Strict, Timestamp } from '../schema.ts';
import { ServiceName } from '../selectors/service.ts';
import { LatencySummary } from './history.ts';
import { RequestTime } from './request-time.ts';

/** The four golden signals of a period. */
export const TrafficFigures = Strict({
  requests: Count,
  /** Answered with 5xx. */
  errors: Count,
  /** Answered with 4xx, or aborted by the client. */
  clientErrors: Count,
  /** Errors among the requests that have a status; null without any. */
  errorRate: Nullable(Type.Number({ minimum: 0, maximum: 1 })),
  /** What became of users' requests. */
  outcomes: Strict({
    served: Count,
    refused: Count,
    failed: Count,
    abandoned: Count,
    unknown: Count,
  }),
  /** Attempts that the proxy repeated on another upstream. They are not among `requests`. */
  passedOver: Count,
  /** The share that failed, was abandoned or was passed over; null if no request has a status. */
  failureRate: Nullable(Type.Number({ minimum: 0, maximum: 1 })),
  /** Null where the log has no latencies. */
  latency: Nullable(LatencySummary),
  /** Peak saturation, where 1 is full; null without such a metric. */
  saturation: Nullable(Type.Number({ minimum: 0 })),
  /** Log lines in no known format. */
  unread: Count,
  /** The part of the period that agents reported: divide by it for a rate. */
  reportedMs: Millis,
});
export type TrafficFigures = Static<typeof TrafficFigures>;

const STEPS = ['10s', '1m', '1h', '1d'] as const;
const ByStage = Type.Record(GateStage, TrafficFigures);

export const Traffic = Strict({
  service: ServiceName,
  step: Type.Enum([...STEPS]),
  /** Aligned to the step, in UTC. */
  from: Timestamp,
  to: Timestamp,
  /** By stage. Empty if no agent reads this service's requests. */
  total: ByStage,
  /** Every bucket from `from` to `to`. Stages without data are omitted. */
  buckets: Type.Array(Strict({ at: Timestamp, stages: ByStage })),
});
export type Traffic = Static<typeof Traffic>;

export const TrafficQuery = Strict({
  from: Type.Optional(RequestTime()),
  to: Type.Optional(RequestTime()),
  step: Type.Optional(Type.Enum(['auto', ...STEPS])),
});
export type TrafficQuery = Static<typeof TrafficQuery>;

/** A stage of a service whose requests are read. */
export const TrafficSource = Strict({
  service: ServiceName,
  stage: GateStage,
  agents: Type.Array(Slug),
  /** The newest step that was reported. */
  lastAt: Timestamp,
  /** The last five minutes; null without reports. */
  recent: Nullable(TrafficFigures),
});
export type TrafficSource = Static<typeof TrafficSource>;

const ExemplarResource = Strict({
  ...Exemplar.properties,
  /** The start of the ten seconds in which it ended. */
  at: Timestamp,
  stage: GateStage,
  /** Null without TM_TRACE_URL_TEMPLATE, or TM_LOGS_URL_TEMPLATE. */
  traceUrl: Nullable(Type.String()),
  logsUrl: Nullable(Type.String()),
});

/** The latest failed requests of a period, and its slowest. */
export const TrafficExemplars = Strict({
  failed: Type.Array(ExemplarResource),
  slow: Type.Array(ExemplarResource),
});
export type TrafficExemplars = Static<typeof TrafficExemplars>;

export const TrafficFlood = Strict({ from: Timestamp, to: Timestamp });

export const TrafficBanResource = Strict({
  ...TrafficBan.properties,
  agent: Slug,
  state: Type.Enum(['active', 'dry-run', 'failed', 'lifting', 'lifted', 'expired'], {
    description:
      '`active`: the requests of the client have stopped. `failed`: it is not enforced, or requests still get through, see `error`. `lifting`: the agent has not confirmed the lift yet.',
  }),
  liftedAt: Nullable(Timestamp),
  liftedBy: Nullable(Type.String()),
});
export type TrafficBanResource = Static<typeof TrafficBanResource>;

/** Whether an incident's finding is a part of its sentence `users`. */
export const isAboutUsers = ({ code }: { readonly code: string }): boolean =>
  code.startsWith('users_');
