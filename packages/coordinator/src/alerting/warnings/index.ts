/** What other features may use of warnings. */
export type { WarningDetails } from './kind.ts';
export { reportProblems } from './report.ts';
export { reportAnomaly } from './anomaly.ts';
export { WARNING_KINDS } from './kinds/index.ts';
export { selectWarningsSince } from './warnings-table.ts';
