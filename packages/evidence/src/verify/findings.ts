/** Agents' diagnostic findings. They may explain an outage, but never affect a verdict. */
import { explainsNothing, type Bundle, type Finding } from '@trustmonitor/protocol';
import { parseResult } from '../batch/result.ts';

export interface ReportedFinding extends Finding {
  readonly region: string;
}

/** The findings of a verified bundle, deduplicated per region. */
export function findingsIn({ votes }: Pick<Bundle, 'votes'>): readonly ReportedFinding[] {
  const found = new Map<string, ReportedFinding>();
  for (const { leaf } of votes) {
    const result = parseResult(leaf, 'a vote');
    const { findings = [] } = result.v === 1 ? {} : result;
    for (const finding of findings.filter((one) => !explainsNothing(one))) {
      found.set(JSON.stringify([result.region, finding]), { region: result.region, ...finding });
    }
  }
  return [...found.values()];
}
