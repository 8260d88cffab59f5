import { warningsOf, type CheckDefinition, type Result } from '@trustmonitor/protocol';
import { isDegradedByWarning } from './type-rules.ts';

/** Whether an `up` exceeds the latency limit or has a plugin WARNING. Shared by coordinator and verifier. */
export function isSlow(
  result: Result,
  { type, degradedAfterMs }: Pick<CheckDefinition, 'type' | 'degradedAfterMs'>,
): boolean {
  if (degradedAfterMs !== null && result.durationMs > degradedAfterMs) return true;
  return (
    isDegradedByWarning(type) && warningsOf(result).some(({ code }) => code === 'plugin_warning')
  );
}
