/** Whether browser checks can run. Most installations have none, so a missing browser alone is no warning. */
import { ok, type Finding } from './finding.ts';
import { type Agent, missingBrowser } from '../../../platform/output/missing-browser.ts';

export function browserFindings(agents: readonly Agent[]): Finding[] {
  const missing = missingBrowser(agents);
  return missing === null ? [] : [ok('browser', missing)];
}
