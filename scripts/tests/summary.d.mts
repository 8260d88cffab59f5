import type { TestModule, TestRunEndReason } from 'vitest/node';

export class TestSummary {
  readonly failed: number;
  readonly otherFailures: readonly string[];
  onTestRunEnd(
    modules: readonly TestModule[],
    errors: readonly unknown[],
    reason: TestRunEndReason,
  ): void;
}
