import type { TestSummary } from './test-summary.mjs';

export function runVitest(args: readonly string[]): Promise<TestSummary>;
