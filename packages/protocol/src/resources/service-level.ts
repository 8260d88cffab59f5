/** Service level objectives: their input form and their stored form. */
import Type, { type Static } from 'typebox';
import { DAY_MS, HOUR_MS, parseDuration } from '../values/duration.ts';
import { Nullable, Slug, Strict } from '../schema.ts';
import { requireService } from '../assertions/traffic-assertion.ts';
import { DurationInput, badField } from '../parsing/bad-field.ts';

/** A target below this is a share written in place of a percentage: `0.999`. */
const LEAST_PERCENT = 50;
const MOST_PERCENT = 99.9999;

const Percent = Type.Number({ minimum: LEAST_PERCENT, maximum: MOST_PERCENT });

const PercentInput = Type.Union(
  [
    Percent,
    Type.String({ pattern: '^\\d{2}(?:\\.\\d{1,4})? ?%$', examples: ['99.9%'], maxLength: 16 }),
  ],
  { description: 'Per cent, from 50 to 99.9999: 99.9 or "99.9%".' },
);

const CountsAs = Type.Enum(['good', 'bad']);

const Regions = Type.Array(Slug, {
  minItems: 1,
  maxItems: 64,
  description:
    'Time is bad while the monitor is down from any of these regions. Default: by its verdict.',
});

export const ServiceLevelInput = Strict({
  target: PercentInput,
  window: Type.Optional(DurationInput),
  source: Type.Optional(
    Type.Enum(['checks', 'traffic'], {
      description: 'What is counted: checks (default), or users’ requests to the service.',
    }),
  ),
  degraded: Type.Optional(CountsAs),
  partial: Type.Optional(CountsAs),
  regions: Type.Optional(Regions),
  latency: Type.Optional(Strict({ threshold: DurationInput, target: PercentInput })),
});
export type ServiceLevelInput = Static<typeof ServiceLevelInput>;

export const DEFAULT_WINDOW_MS = 30 * DAY_MS;

/** The targets for availability and latency. */
export const ServiceLevel = Strict({
  /** The percentage of measured time that must be good. */
  target: Percent,
  /** The rolling window. */
  windowMs: Type.Integer({ minimum: DAY_MS, maximum: 90 * DAY_MS }),
  /** Counts users' requests to the monitors' services. Absent: checks. */
  source: Type.Optional(Type.Literal('traffic')),
  /** How these verdicts count; `up` is good, `down` bad, `unknown` neither. */
  degraded: CountsAs,
  partial: CountsAs,
  regions: Type.Optional(Regions),
  /** The share of good responses that must meet the threshold; null without a latency target. */
  latency: Nullable(
    Strict({ thresholdMs: Type.Integer({ minimum: 1, maximum: 600_000 }), target: Percent }),
  ),
});
export type ServiceLevel = Static<typeof ServiceLevel>;

/** `pointer` locates the input, for errors. */
export function completeServiceLevel(input: ServiceLevelInput, pointer: string): ServiceLevel {
  const { latency, source } = input;
  const verdict = (['degraded', 'partial'] as const).find((name) => input[name] === 'bad');
  if (source === 'traffic' && verdict !== undefined) {
    throw badField(
      `${pointer}/${verdict}`,
      'applies to checks only; remove it, or source: traffic',
    );
  }
  return {
    target: percentAt(input.target, `${pointer}/target`),
    windowMs: windowAt(input.window, `${pointer}/window`),
    ...(source === 'traffic' && { source }),
    degraded: input.degraded ?? 'good',
    partial: input.partial ?? 'good',
    ...completeRegions(input, pointer),
    latency:
      latency === undefined
        ? null
        : {
            thresholdMs: thresholdAt(latency.threshold, `${pointer}/latency/threshold`),
            target: percentAt(latency.target, `${pointer}/latency/target`),
          },
  };
}

function completeRegions(
  { regions, source, partial, latency }: ServiceLevelInput,
  pointer: string,
): Pick<ServiceLevel, 'regions'> {
  if (regions === undefined) return {};
  if (source === 'traffic')
    throw badField(`${pointer}/regions`, 'applies to checks only; remove it, or source: traffic');
  if (partial === 'bad')
    throw badField(
      `${pointer}/partial`,
      'counts the failures of all regions; remove it, or regions',
    );
  if (latency !== undefined)
    throw badField(
      `${pointer}/latency`,
      'is measured over all regions; move it to an SLO without regions',
    );
  return { regions: [...new Set(regions)].toSorted() };
}

/** A misspelt region would never be down. */
export function requireSloRegions(
  level: ServiceLevel | undefined,
  members: readonly { readonly region: string }[],
  pointer = '',
): void {
  const known = members.map(({ region }) => region);
  const unknown = level?.regions?.find((region) => !known.includes(region));
  if (unknown === undefined) return;
  throw badField(
    `${pointer}/regions`,
    `names ${unknown}, which runs none of its checks: choose from ${known.join(', ')}`,
  );
}

/** A monitor's own SLO. */
export function completeMonitorLevel(
  input: ServiceLevelInput,
  monitor: { readonly labels?: Readonly<Record<string, string>> },
): ServiceLevel {
  if (input.source === 'traffic') requireService(monitor, '/slo/source');
  return completeServiceLevel(input, '/slo');
}

function percentAt(input: string | number, pointer: string): number {
  const percent = typeof input === 'number' ? input : Number.parseFloat(input);
  if (percent >= LEAST_PERCENT && percent <= MOST_PERCENT) return percent;
  throw badField(pointer, `must be per cent, from ${LEAST_PERCENT} to ${MOST_PERCENT}`);
}

function windowAt(input: string | number | undefined, pointer: string): number {
  const windowMs = input === undefined ? DEFAULT_WINDOW_MS : parseDuration(input, pointer);
  if (windowMs < DAY_MS || windowMs > 90 * DAY_MS || windowMs % HOUR_MS !== 0) {
    throw badField(pointer, 'must be whole hours, from 1d to 90d');
  }
  return windowMs;
}

function thresholdAt(input: string | number, pointer: string): number {
  const thresholdMs = parseDuration(input, pointer);
  if (thresholdMs < 1 || thresholdMs > 600_000) throw badField(pointer, 'must be from 1ms to 10m');
  return thresholdMs;
}
