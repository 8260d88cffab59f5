/** Outages, deployments and floods as marks on a chart. */
import {
  outageLength,
  type DeploymentResource,
  type IncidentResource,
} from '@trustmonitor/protocol';
import type { ChartMark } from './latency.ts';
import { lasted } from './words.ts';

const seconds = (at: string): number => Date.parse(at) / 1_000;

export function marksOf(
  incidents: readonly IncidentResource[],
  deployments: readonly DeploymentResource[],
  nowMs: number,
): ChartMark[] {
  const outages = incidents.map((incident): ChartMark => {
    const end = incident.endedAt;
    const length = lasted(outageLength(incident, nowMs));
    return {
      from: seconds(incident.beganAt),
      to: end === null ? nowMs / 1_000 : seconds(end),
      ...(incident.planned === true
        ? { kind: 'planned', words: 'Maintenance' }
        : {
            kind: 'outage',
            words: `${incident.kind === 'down' ? 'Down' : 'Partly down'} ${length}`,
          }),
    };
  });
  const deployed = deployments.map(({ deployedAt, version, outcome }): ChartMark => {
    const at = seconds(deployedAt);
    return {
      kind: 'deployment',
      from: at,
      to: at,
      words: outcome === 'rolled_back' ? `${version}, rolled back` : `Deployed ${version}`,
    };
  });
  return [...outages, ...deployed];
}

export const markFlood = ({ from, to }: Readonly<Record<'from' | 'to', string>>): ChartMark => ({
  kind: 'flood',
  from: seconds(from),
  to: seconds(to),
  words: 'Flood',
});
