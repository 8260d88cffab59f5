/** Whether others can open the links in alerts, invitations and reports. Pure. */
import { describeLoopback, PUBLIC_URL_ADVICE } from '../api/advice.ts';
import { ok, warn, type Finding } from './finding.ts';

/** `publicUrl` is undefined if the token may not read it. */
export function linkFindings(publicUrl: string | undefined): Finding[] {
  if (publicUrl === undefined) return [];
  const problem = describeLoopback(publicUrl);
  if (problem === null) return [ok('links', publicUrl)];
  const seen = `${problem} That concerns alerts, invitations, evidence and reports.`;
  return [warn('links', seen, PUBLIC_URL_ADVICE)];
}
