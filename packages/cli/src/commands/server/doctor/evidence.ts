/** Says what the network's evidence is worth. Pure. */
import type { SystemResource } from '@trustmonitor/protocol';
import type { Finding } from './finding.ts';

/** Older coordinators do not report this. */
export function evidenceFindings({ evidence }: Pick<SystemResource, 'evidence'>): Finding[] {
  if (evidence === undefined) return [];
  const { level, sentence, notes, raise } = evidence;
  const seen = [`Grade ${level} of 3: ${sentence}`, ...notes].join(' ');
  return [{ name: 'evidence', level: level === 1 ? 'warn' : 'ok', seen, advice: raise }];
}
