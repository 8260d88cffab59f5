/** What other features may use of warnings. */
export { reportProblems } from './report.ts';
export { reportAnomaly } from './anomaly.ts';
