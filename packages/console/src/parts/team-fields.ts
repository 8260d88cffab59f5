/** The group and labels that put a new monitor into the user's team. */
import type { SessionResource } from '@trustmonitor/protocol';
import { hasScope } from '../model/scopes.ts';

/** Empty for somebody who can edit every monitor. */
export function teamFields({ scopes, teams = [] }: SessionResource): Record<string, unknown> {
  const team = teams.find((one) => hasScope(one.scopes, 'monitors:write'));
  if (team === undefined || hasScope(scopes, 'monitors:write')) return {};
  const { groups: [group] = [], labels = {} } = team.selector;
  // A pattern matches itself without its stars.
  const plain = (pattern: string): string => pattern.replaceAll('*', '') || team.id;
  const pairs = Object.entries(labels).map(([name, pattern]) => [name, plain(pattern)] as const);
  return {
    ...(group !== undefined && { group: plain(group) }),
    ...(pairs.length > 0 && { labels: Object.fromEntries(pairs) }),
  };
}
