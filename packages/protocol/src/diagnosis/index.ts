/** Judges the health of the monitoring itself. Start at `diagnose`. */
export { browserFindings, missingBrowser } from './browser.ts';
export { credentialFindings } from './credentials.ts';
export { diagnose } from './diagnose.ts';
export {
  fail,
  ok,
  summariseFindings,
  titleFinding,
  type Finding,
  type Level,
  warn,
  worst,
} from './finding.ts';
export { jobFindings } from './jobs.ts';
export { CLOCK_WARN_MS, apart, examineNetwork } from './network.ts';
export { backupFindings } from './backup.ts';
export { isLossNoticed, lastResortFindings, votingGroupFindings } from './survival.ts';
export { NODE_ENDS, versionFindings } from './versions.ts';
export { describeWitnesses } from './witnesses.ts';
