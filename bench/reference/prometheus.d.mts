interface ProcessCost {
  readonly cpuMsPerProbe: number;
  /** At the end of the run. */
  readonly rssMb: number;
}

/** Runs until every target was scraped once, then measures for `durationMs`. */
export function measureReference(options: {
  readonly targets: number;
  readonly intervalMs: number;
  readonly durationMs: number;
  readonly scheme?: 'http' | 'https';
}): Promise<{
  /** From the start of Prometheus until every target was scraped. */
  readonly allKnownMs: number;
  /** Successful probes only, as in the costs. */
  readonly probesPerSecond: number;
  readonly failedProbes: number;
  readonly prometheus: ProcessCost;
  readonly blackbox: ProcessCost;
  /** Measured in a block. Representative from 240 scrapes per target: two hours at 30 s. */
  readonly chunkBytesPerProbe: number;
  readonly indexBytesPerProbe: number;
} | null>;

/** What to print when `measureReference` returns null. */
export const NO_REFERENCE: string;
