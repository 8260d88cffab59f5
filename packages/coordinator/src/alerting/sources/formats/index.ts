import type { Source } from '@trustmonitor/protocol';
import { ALERTMANAGER } from './alertmanager.ts';
import type { Format } from './format.ts';
import { GRAFANA } from './grafana.ts';
import { PAGERDUTY } from './pagerduty.ts';

export const FORMATS: Readonly<Record<Source['type'], Format>> = {
  alertmanager: ALERTMANAGER,
  grafana: GRAFANA,
  pagerduty: PAGERDUTY,
};
