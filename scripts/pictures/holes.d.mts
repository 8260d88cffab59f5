export function listHoles(history: {
  readonly step: string;
  readonly buckets: readonly object[];
}): string[];
