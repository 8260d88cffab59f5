/** How a monitor is checked and who is notified. */
import { checkKindOf, type MonitorResource } from '@trustmonitor/protocol';
import { duration, shortDigest } from '../model/words.ts';
import { Facts } from '../parts/basics.tsx';
import { heartbeatFacts } from './heartbeat.tsx';

function roundFacts({ intervalMs, mode, regions, policy }: MonitorResource) {
  const from =
    mode === 'all' ? 'from all regions, every time' : 'one region at a time, all on failure';
  return [
    { name: 'Every', value: `${duration(intervalMs)}, ${from}` },
    { name: 'Regions', value: regions.join() === '*' ? 'all' : regions.join(', ') },
    { name: 'Quorum', value: policy.quorum },
  ];
}

export function Configuration({ monitor }: { readonly monitor: MonitorResource }) {
  const { policy, check, owner, labels, runbook, checkDigest } = monitor;
  const { label, hint } = checkKindOf(check);
  const pairs = Object.entries(labels).map(([key, value]) => `${key}=${value}`);
  return (
    <Facts
      facts={[
        { name: 'Type', value: `${label} (${hint})` },
        ...('heartbeat' in check ? heartbeatFacts(check, monitor) : roundFacts(monitor)),
        {
          name: 'Confirmation',
          value: `${policy.confirmRounds} rounds, at least ${duration(policy.confirmAfterMs)} apart`,
        },
        { name: 'Notifies', value: notified(monitor) },
        pairs.length > 0 && { name: 'Labels', value: pairs.join(', ') },
        owner !== null && { name: 'Applied by', value: owner },
        runbook !== null && { name: 'Runbook', value: runbook },
        {
          name: 'Definition',
          value: <code title={checkDigest}>sha256 {shortDigest(checkDigest)}</code>,
        },
      ]}
    />
  );
}

function notified({ alerts }: MonitorResource): string {
  if (alerts === null) return 'by the routing rules';
  return alerts.length === 0
    ? 'nobody'
    : [...new Set(alerts.map(({ notify }) => notify))].join(', ');
}
