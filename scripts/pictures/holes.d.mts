export function listHoles(history: {
  readonly step: string;
  readonly buckets: readonly object[];
}): string[];

export function listPeriodHoles(period: {
  readonly latency: object | null;
  readonly buckets: readonly object[];
}): string[];
