/** Findings about monitors without a verdict. Pure. */
import type { MonitorResource } from '../api/monitors.ts';
import { plural } from '../values/amounts.ts';
import { fail, type Finding } from './finding.ts';

type Unknown = Pick<MonitorResource, 'id' | 'unable' | 'unknownReason'>;

const MAX_REASONS = 10;
const MAX_NAMED = 5;
const ADVICE =
  'their outages go unnoticed: see /runbooks/monitoring.unknown.md on the server, or pause them';

/** One for each reason. */
export function unknownFindings(monitors: readonly Unknown[]): Finding[] {
  const whyOf = (one: Unknown) => one.unknownReason ?? one.unable ?? 'too few regions voted';
  const reasons = [...new Set(monitors.map(whyOf))].slice(0, MAX_REASONS);
  const findings = reasons.map((why) => {
    const ids = monitors.filter((one) => whyOf(one) === why).map(({ id }) => id);
    const more = ids.length > MAX_NAMED ? ` and ${ids.length - MAX_NAMED} more` : '';
    return fail('unknown', `${ids.slice(0, MAX_NAMED).join(', ')}${more}: ${why}`, ADVICE);
  });
  const left = monitors.filter((one) => !reasons.includes(whyOf(one))).length;
  if (left === 0) return findings;
  const seen = `${plural(left, 'more monitor')} without a verdict`;
  return [...findings, fail('unknown', seen, '`trustmonitor monitors` lists them all')];
}
