/** How a monitor is checked and who is notified. */
import {
  decodeCheck,
  decodeType,
  takesExtraChecks,
  ESCALATION_LABEL,
  checkKindOf,
  type Dependency,
  type MonitorResource,
} from '@trustmonitor/protocol';
import { useNamesOf } from '../api/monitor-lookup.ts';
import { namesOf } from '../model/selector.ts';
import { plural, duration } from '../model/words.ts';
import { Facts } from '../parts/basics.tsx';
import { ClientLink } from '../parts/client.tsx';
import { heartbeatFacts } from './heartbeat.tsx';
import { useEscalations, useRecipients } from '../recipients/recipients.ts';

function roundFacts(
  { intervalMs, mode, regions, policy, check }: MonitorResource,
  hasRegions: boolean,
) {
  if (!hasRegions) return [{ name: 'Every', value: duration(intervalMs) }];
  const inTurn = `one region at a time${takesExtraChecks(check) ? ', all on failure' : ''}`;
  const from = mode === 'all' ? 'from all regions, every time' : inTurn;
  return [
    { name: 'Every', value: `${duration(intervalMs)}, ${from}` },
    { name: 'Regions', value: regions.join() === '*' ? 'all' : regions.join(', ') },
    { name: 'Quorum', value: policy.quorum },
  ];
}

function checkFacts(monitor: MonitorResource, hasRegions: boolean) {
  const { check, policy } = monitor;
  const decoded = decodeCheck(check);
  return [
    ...(decoded.type === 'heartbeat'
      ? heartbeatFacts(decoded, monitor)
      : roundFacts(monitor, hasRegions)),
    {
      name: 'Confirmation',
      value: `${plural(policy.confirmRounds, 'failed check')} over at least ${duration(policy.confirmAfterMs)}`,
    },
  ];
}

interface ConfigurationProps {
  readonly monitor: MonitorResource;
  readonly hasRegions: boolean;
}

export function Configuration({ monitor, hasRegions }: ConfigurationProps) {
  const { check, client, owner, labels, runbook, dependsOn = [] } = monitor;
  const { label, hint } = checkKindOf(check);
  const names = new Map(useRecipients());
  const escalation = useEscalations().find(({ id }) => id === labels[ESCALATION_LABEL])?.name;
  const pairs = Object.entries(labels).map(([key, value]) => `${key}=${value}`);
  return (
    <Facts
      facts={[
        { name: 'Type', value: `${label} (${hint})` },
        ...(decodeType(check) === 'composite' ? [] : checkFacts(monitor, hasRegions)),
        typeof client === 'string' && { name: 'Client', value: <ClientLink id={client} /> },
        { name: 'Notifies', value: notified(monitor, names, escalation) },
        dependsOn.length > 0 && { name: 'Depends on', value: <Dependencies all={dependsOn} /> },
        pairs.length > 0 && { name: 'Labels', value: pairs.join(', ') },
        owner !== null && { name: 'Applied by', value: owner },
        runbook !== null && { name: 'Runbook', value: runbook },
      ]}
    />
  );
}

function Dependencies({ all }: { readonly all: readonly Dependency[] }) {
  const nameOf = useNamesOf(
    all.flatMap((one) => (typeof one === 'string' ? one : (one.monitors ?? []))),
  );
  return all
    .map((one) => (typeof one === 'string' ? nameOf(one) : namesOf(one, nameOf)))
    .join('; ');
}

function notified(
  { alerts }: MonitorResource,
  names: ReadonlyMap<string, string>,
  escalation?: string,
): string {
  if (alerts === null)
    return escalation ? `by the escalation ${escalation}` : 'by the routing rules';
  return alerts.length === 0
    ? 'nobody'
    : [...new Set(alerts.map(({ notify }) => names.get(notify) ?? notify))].join(', ');
}
