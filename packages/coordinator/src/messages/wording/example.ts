/** An outage and a warning on which a wording is tried where there is no real one. */
import { formatTimestamp } from '@trustmonitor/protocol';
import type { IncidentMessage } from '../kinds/incident.ts';
import type { WarningMessage } from '../kinds/warning.ts';

export const writeExample = (atMs: number): IncidentMessage => ({
  type: 'incident.opened',
  at: formatTimestamp(atMs),
  since: formatTimestamp(atMs),
  incident: '01980f5e-2b7c-7d3a-9c41-5f0e8a6b2d17',
  monitor: { id: 'shop', name: 'Shop', target: 'https://shop.example/', type: 'http' },
  verdict: 'down',
  summary: 'Shop is down',
  reason: 'HTTP 503 Service Unavailable',
  cause: null,
  users: null,
  regionsDown: ['eu', 'us'],
  regions: ['eu', 'us'],
  runbook: null,
  failureClass: null,
  dissent: [],
  changes: [],
  links: { incident: '', evidence: '', runbook: '', dashboard: null },
  trace: null,
  verify: '',
});

export const writeExampleWarning = ({ monitor, at }: IncidentMessage): WarningMessage => ({
  type: 'warning.opened',
  at,
  since: at,
  warning: '01980f5e-2b7c-7d3a-9c41-5f0e8a6b2d18',
  key: 'warning/example',
  kind: 'change',
  isOneOff: true,
  severity: 'warning',
  monitor,
  summary: `version of ${monitor.name} changed`,
  reason: '"1.9" → "1.10"',
  advice: null,
  regions: [],
  runbook: null,
  links: { warning: '', runbook: '' },
});
