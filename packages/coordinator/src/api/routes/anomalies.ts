/** A monitor's baselines, by region. */
import { facetSummariesOf, summariesOf } from '@trustmonitor/alerting';
import { BaselineResource, Slug, Strict, formatTimestamp } from '@trustmonitor/protocol';
import { requireMonitor } from '../../manage/monitors/change.ts';
import { anomaliesOf } from './monitors/show-monitor.ts';
import type { ApiContext, Router } from '../http/context.ts';
import { endpoints } from '../http/endpoints.ts';
import { ofMonitor } from '../http/access/teams.ts';

export function baselineRoutes(app: Router, { database, anomalies, clock }: ApiContext): void {
  endpoints(app, 'history').get('/v1/monitors/:id/baseline', {
    scope: 'monitors:read',
    teams: ofMonitor,
    summary: 'Show the baselines and anomalies of a monitor, by region',
    params: Strict({ id: Slug }),
    response: { 200: BaselineResource },
    handler: async ({ params }): Promise<BaselineResource> => {
      const stored = await requireMonitor(database, params.id);
      const nowMs = clock();
      const latency = await anomalies.usualOf(stored.definition);
      const facets = await anomalies.usualFormOf(stored);
      return {
        monitor: params.id,
        at: formatTimestamp(nowMs),
        anomalies: anomaliesOf(stored),
        regions: summariesOf(latency, nowMs).map(({ sinceMs, ...one }) => ({
          ...one,
          since: sinceMs === null ? null : formatTimestamp(sinceMs),
        })),
        form: facetSummariesOf(facets, nowMs).map(({ facet, isSteady, values, sinceMs }) => ({
          facet,
          steady: isSteady,
          values: [...values],
          since: formatTimestamp(sinceMs),
        })),
      };
    },
  });
}
