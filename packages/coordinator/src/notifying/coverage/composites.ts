/** The composites that can never be down. */
import {
  findRuleFault,
  indexByTraits,
  isMemberOf,
  listTraits,
  listWantedTraits,
} from '@trustmonitor/protocol';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import type { RoutedMonitor } from './coverage-table.ts';
import type { Finding } from './gaps.ts';
import { brokenRule } from './problems.ts';
import { watchMonitor } from './subjects.ts';

/** `monitors` must include every member of the composites among them. */
export async function surveyComposites(monitors: readonly RoutedMonitor[]): Promise<Finding[]> {
  const composites = monitors.flatMap((one) => (one.rule ? { ...one, rule: one.rule } : []));
  const findCandidates = indexByTraits(monitors, listTraits);
  const findings = await mapInSlices(composites, (composite): Finding[] => {
    const members = findCandidates(listWantedTraits([composite.rule.members].flat())).filter(
      (one) => isMemberOf(composite, one),
    );
    const fault = findRuleFault(composite.rule, members.length);
    if (fault === null) return [];
    return watchMonitor(composite).map((subject) => ({ problem: brokenRule(fault), subject }));
  });
  return findings.flat();
}
