/** Whether browser checks can run. Most installations have none, so a missing browser alone is no warning. */
import { ok, type Finding } from './finding.ts';
import type { AgentResource } from '../api/network.ts';

type Agent = Pick<AgentResource, 'agent' | 'state' | 'noBrowser'>;

/** Null if every live agent has a browser, or is too old to say. */
export function missingBrowser(agents: readonly Agent[]): string | null {
  const lacking = agents.filter(({ state, noBrowser }) => state === 'alive' && noBrowser);
  if (lacking.length === 0) return null;
  const names = lacking.slice(0, 5).map(({ agent }) => agent);
  const more = lacking.length > names.length ? ` and ${lacking.length - names.length} more` : '';
  const reasons = [...new Set(lacking.map(({ noBrowser }) => noBrowser))].slice(0, 3);
  return `Browser checks cannot run on ${names.join(', ')}${more}. ${reasons.join(' ')}`;
}

export function browserFindings(agents: readonly Agent[]): Finding[] {
  const missing = missingBrowser(agents);
  return missing === null ? [] : [ok('browser', missing)];
}
