/** An incident's likely cause, and the findings that add to it. */
import type { IncidentDetail, IncidentFinding } from '@trustmonitor/protocol';
import { capitalised } from '../model/words.ts';

export function tellCause({
  cause = null,
  findings = [],
}: Pick<IncidentDetail, 'cause' | 'findings'>) {
  // Releases up to 0.6.0 stored their quotes in backticks.
  const sentence = cause && capitalised(cause).replaceAll(/(["`])(.+?)\1(?=[ :]|$)/g, '“$2”');
  return { sentence, findings: findings.filter((one) => !isQuoted(one, cause ?? '')) };
}

/** Whether the cause already quotes this response. */
function isQuoted({ code, values }: IncidentFinding, cause: string): boolean {
  if (code !== 'http_says' && code !== 'http_page') return false;
  const { fields = [], title = [], lines = [] } = values;
  const texts = [
    ...fields.map((field) => field.slice(field.indexOf(': ') + 2)),
    ...title,
    ...lines,
  ];
  return texts.some((text) => text !== '' && cause.includes(text));
}
