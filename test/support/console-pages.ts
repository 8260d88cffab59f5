/** All pages of the console, and sample data for them. */
import type { ApiClient } from './api-client.ts';

export interface Shown {
  readonly monitor: string;
  readonly incident: string;
}

export function pagesOf({ incident, monitor }: Shown): (readonly [name: string, path: string])[] {
  return [
    ['overview', '/'],
    ['monitor', `/monitors/${monitor}`],
    ...['checks', 'regions', 'settings'].map(
      (tab) => [`monitor-${tab}`, `/monitors/${monitor}?tab=${tab}`] as const,
    ),
    ['new-monitor', '/monitors/new'],
    ['copy', `/monitors/new?from=${monitor}`],
    ['editor', `/monitors/${monitor}/edit`],
    ['group', '/groups/Shop'],
    ['clients', '/clients'],
    ['incidents', '/incidents'],
    ['incident', `/incidents/${incident}`],
    ['evidence', `/incidents/${incident}/evidence`],
    ['alerts', '/alerts'],
    ['past-alerts', '/alerts/past'],
    ['review', '/alerts/review'],
    ['check', '/check'],
    ['regions', '/regions'],
    ['slos', '/slos'],
    ['reports', '/reports'],
    ['proofs', '/proofs'],
    ['deployments', '/deployments'],
    ['traffic', '/traffic'],
    ['new-slo', '/slos?new'],
    ['new-channel', '/notifications?form=channel'],
    ['routing', '/notifications?form=routing'],
    ['slo', '/slos/shop'],
    ['notifications', '/notifications'],
    ['sources', '/sources'],
    ['maintenance', '/maintenance'],
    ['transparency', '/transparency'],
    ['on-call', '/on-call'],
    ['people', '/people'],
    ['account', '/account'],
    ['settings', '/settings'],
    ['downloads', '/downloads'],
    ['diagnostics', '/diagnostics'],
    ['audit', '/audit'],
    ['status-page-editor', '/status-pages/shop'],
  ];
}

/** Creates sample resources so that no page is empty. */
export async function fillPages(api: ApiClient, monitor: string, hookUrl: string): Promise<void> {
  const hours = (from: number): string => new Date(Date.now() + from * 3_600_000).toISOString();
  const channel = { id: 'ops', type: 'webhook', url: hookUrl };
  const slo = { id: 'shop', name: 'Shop', selector: { monitors: [monitor] }, target: '99.9%' };
  const window = { id: 'disks', selector: {}, from: hours(24), until: hours(25) };
  const later = { from: hours(2), until: hours(3) };
  const silence = { match: { monitors: [monitor] }, ...later, reason: 'We know' };
  const page = { id: 'shop', title: 'The shop', groups: [{ name: 'All', select: {} }] };
  for (const [method, path, body] of [
    ['POST', '/v1/channels', channel],
    ['POST', '/v1/slos', slo],
    ['POST', '/v1/maintenance', { ...window, reason: 'New disks' }],
    ['POST', '/v1/silences', silence],
    ['PUT', '/v1/status-pages/shop', page],
  ] as const) {
    const { status, body: answer } = await api.call(method, path, body);
    if (status >= 300) throw new Error(`${method} ${path}: ${status} ${answer.detail}`);
  }
}
