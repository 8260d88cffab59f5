/** How an answer of the gate ends a command: its last line and its exit code. */
import type { GateDecision, GatePreview } from '@trustmonitor/protocol';
import { EXIT, type ExitCode } from '@trustmonitor/cli-base/exit';
import type { Paint } from '@trustmonitor/cli-base/output/paint';
import { printable } from '@trustmonitor/cli-base/output/printable';

const EXIT_OF = { allowed: EXIT.ok, refused: EXIT.failed, indeterminate: EXIT.indeterminate };

/** Takes a rule, or a reason, which starts with its rule. */
export const isAboutRequests = (text: string): boolean => text.startsWith('traffic.');

/** As the built-in rules and gate.rego say that nothing but the number of requests is missing. */
export const TOO_FEW_REQUESTS = /not enough data: (\d+) requests [\w ]*served.* needed$/;

/** A separate exit code if only requests are missing, since waiting helps then. */
export function exitCodeOf({ outcome, reasons }: GatePreview): ExitCode {
  const isTraffic = reasons.length > 0 && reasons.every(isAboutRequests);
  return outcome === 'indeterminate' && isTraffic ? EXIT.notEnoughData : EXIT_OF[outcome];
}

const COLOUR_OF_OUTCOME = { allowed: 'green', refused: 'red', indeterminate: 'yellow' } as const;
export const COLOUR_OF_RESULT = {
  passed: 'green',
  failed: 'red',
  unknown: 'yellow',
  skipped: 'dim',
} as const;

export function describeOutcome(
  { outcome, service, stage, override }: GateDecision,
  paint: Paint,
): string {
  const what = `${service} to ${stage}`;
  return override === undefined
    ? `${paint(COLOUR_OF_OUTCOME[outcome], outcome.toUpperCase())}: ${what}`
    : `${paint('yellow', 'OVERRIDDEN')}: ${what}, by ${printable(`${override.by}: ${override.reason}`)}`;
}
