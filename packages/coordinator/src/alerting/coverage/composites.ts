/** What composites change about who is paged, and those that can never be down. */
import { findSpares, type WatchingComposite } from '@trustmonitor/alerting';
import { findRuleFault, isMemberOf } from '@trustmonitor/protocol';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import { ownRoutes } from '../messages/facts.ts';
import { calleesIn, calleesOf } from '../on-call/callees.ts';
import type { RoutedMonitor } from './coverage-table.ts';
import type { Finding } from './gaps.ts';
import { brokenRule, onlyWarns } from './problems.ts';
import { buildConfig, type Settings } from './settings.ts';
import { watchMonitor } from './subjects.ts';

/** `monitors` must be all of them. */
export async function surveyComposites(
  settings: Settings,
  monitors: readonly RoutedMonitor[],
  nowMs: number,
  failingChannels: readonly string[] = [],
): Promise<Finding[]> {
  const composites = monitors.flatMap(({ rule, ...one }) =>
    rule && one.enabled ? { ...one, rule } : [],
  );
  if (composites.length === 0) return [];
  const named = [
    ...calleesIn(settings.tree),
    ...composites.flatMap(({ alerts }) => calleesOf(alerts)),
  ];
  const config = buildConfig(settings, [...new Set(named.map(({ name }) => name))], nowMs);
  const findings = await mapInSlices(composites, (composite): Finding[] => {
    const members = monitors.filter((one) => isMemberOf(composite, one));
    const fault = findRuleFault(composite.rule, members.length);
    if (fault !== null)
      return watchMonitor(composite).map((subject) => ({ problem: brokenRule(fault), subject }));
    const watching: WatchingComposite = {
      monitor: composite,
      alerts: ownRoutes(composite.alerts),
      members: new Set(members.map(({ id }) => id)),
      failingChannels,
    };
    const subjects = members.flatMap(watchMonitor);
    const spares = findSpares(
      subjects.map(({ facts }) => facts),
      { ...config, composites: [watching] },
      nowMs,
    );
    const problem = onlyWarns(composite.id);
    return subjects.filter(({ id }) => spares.has(id)).map((subject) => ({ problem, subject }));
  });
  return findings.flat();
}
