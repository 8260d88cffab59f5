/** Joins the findings about users' requests into one text. */
import type { Explanation } from '../store/incidents.ts';

/** Null if there are none. */
export function usersSentence(findings: Explanation['findings']): string | null {
  const relevant = findings.filter(({ code }) => code.startsWith('users_'));
  return relevant.length === 0 ? null : relevant.map(({ detail }) => detail).join('. ');
}
