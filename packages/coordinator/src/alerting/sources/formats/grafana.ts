/** The webhook of Grafana Alerting, which extends Alertmanager's. */
import { ALERTMANAGER } from './alertmanager.ts';
import type { Format } from './format.ts';

export const GRAFANA: Format = {
  ...ALERTMANAGER,
  instructions:
    'In Grafana, add a Webhook contact point with this URL, or provision it with these lines. Then select it in a notification policy.',
  writeSnippet: ({ id }, { url }) => `apiVersion: 1
contactPoints:
  - name: trustmonitor-${id}
    receivers:
      - uid: tm-${id.slice(0, 37)}
        type: webhook
        settings:
          url: ${url}`,
};
