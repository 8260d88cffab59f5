import type { TestSummary } from './summary.mjs';

export function runVitest(args: readonly string[]): Promise<TestSummary>;
