/** The alert that each monitor, SLO and source would raise at its worst. */
import { severityOf, type AlertFacts, type Severity } from '@trustmonitor/alerting';
import { confine, isSelected, listWantedTraits, type Source } from '@trustmonitor/protocol';
import { burnFacts, burnKey, commonOf, ownRoutes } from '../../messages/facts.ts';
import { listNamedEscalations } from '../../recipients/on-call/escalation-teams.ts';
import { newWarning } from '../../alerting/sources/life.ts';
import { reportTest } from '../../alerting/sources/own-alerts.ts';
import { inboundFacts } from '../../alerting/warnings/inbound.ts';
import type { RoutedMonitor } from './coverage-table.ts';
import type { Settings } from './settings.ts';

export interface Watched {
  readonly section: 'monitors' | 'slos' | 'sources';
  readonly id: string;
  readonly facts: AlertFacts;
  readonly owner?: string | null;
  /** The milder alerts of a source. */
  readonly milder?: readonly AlertFacts[];
}

export const keyOf = ({ section, id }: Pick<Watched, 'section' | 'id'>): string =>
  `${section}/${id}`;

export function outageFacts(
  monitor: AlertFacts['monitor'],
  alerts: RoutedMonitor['alerts'],
): AlertFacts {
  return {
    key: 'forecast',
    kind: 'incident',
    severity: severityOf('down'),
    verdict: 'down',
    regionsDown: [],
    monitor,
    dependsOn: [],
    settleMs: 0,
    alerts: ownRoutes(alerts),
  };
}

export function watchMonitor(monitor: RoutedMonitor): Watched[] {
  const { id, enabled, alerts, owner } = monitor;
  return enabled ? [{ section: 'monitors', id, owner, facts: outageFacts(monitor, alerts) }] : [];
}

/** An SLO with an empty list of recipients exists for its figures. */
export function watchSlo(
  { definition: { id, selector, alerts }, claim }: Settings['slos'][number],
  findByTraits: (traits: readonly string[]) => readonly RoutedMonitor[],
): Watched[] {
  const confined = confine(selector, claim);
  const candidates = findByTraits(listWantedTraits([selector]));
  const members = candidates.filter((one) => isSelected(one, confined));
  if (alerts?.length === 0 || !members.some(({ enabled }) => enabled)) return [];
  const facts = burnFacts({
    slo: id,
    sli: 'availability',
    severity: 'critical',
    settleMs: 0,
    monitor: commonOf(burnKey(id, 'availability'), members),
    covers: members.map((one) => one.id),
    about: [],
    alerts,
  });
  return [{ section: 'slos', id, facts }];
}

export function watchSource(source: Source, { routing, known }: Settings, atMs: number): Watched {
  const { teams } = known;
  const scene = { source, teams, escalations: listNamedEscalations(routing, teams, known), atMs };
  const test = reportTest(source, 'a forecast');
  const raise = (severity: Severity) =>
    inboundFacts(newWarning({ ...test, content: { ...test.content, severity } }, scene));
  const milder = (['error', 'warning', 'info'] as const).map(raise);
  return { section: 'sources', id: source.id, facts: raise('critical'), milder };
}
