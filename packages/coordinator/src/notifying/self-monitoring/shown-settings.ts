/** The settings that the console shows. Addresses of other services may hold credentials, so they are only on or off. */
import type { ServerSetting } from '@trustmonitor/protocol';
import type { Retention } from '../../platform/retention-periods.ts';
import type { SettingName } from '../../platform/settings-and-defaults.ts';

export interface ShownSettings {
  readonly publicUrl: string;
  readonly retention: Retention;
  readonly oidc: { readonly name: string } | null;
  readonly deadMan: object | null;
  readonly rdapBootstrapUrl: string | null;
  readonly metrics: { readonly isPublic: boolean };
  readonly remoteWrite: object | null;
  readonly tracesUrl: string | null;
}

const days = (count: number): string => (count === 1 ? '1 day' : `${count} days`);
const onOff = (isOn: boolean): string => (isOn ? 'On' : 'Off');

export function shownSettings(config: ShownSettings): ServerSetting[] {
  const { retention } = config;
  const rows: readonly (readonly [SettingName, label: string, value: string])[] = [
    ['TM_PUBLIC_URL', 'Address in links', config.publicUrl],
    ['TM_RETENTION_RAW_DAYS', 'Retention of raw results', days(retention.rawDays)],
    ['TM_RETENTION_MINUTE_DAYS', 'Retention of minute rollups', days(retention.minuteDays)],
    ['TM_RETENTION_HOUR_DAYS', 'Retention of hour rollups', days(retention.hourDays)],
    ['TM_RETENTION_DELIVERY_DAYS', 'Retention of the delivery log', days(retention.deliveryDays)],
    ['TM_OIDC_ISSUER', 'Single sign-on', config.oidc?.name ?? 'Off'],
    ['TM_DEADMAN_URL', 'Dead man’s switch', onOff(config.deadMan !== null)],
    ['TM_RDAP_BOOTSTRAP_URL', 'Domain expiry warnings', onOff(config.rdapBootstrapUrl !== null)],
    ['TM_METRICS_PUBLIC', 'Metrics without a token', onOff(config.metrics.isPublic)],
    ['TM_REMOTE_WRITE_URL', 'Prometheus remote write', onOff(config.remoteWrite !== null)],
    ['OTEL_EXPORTER_OTLP_ENDPOINT', 'Traces', onOff(config.tracesUrl !== null)],
  ];
  return rows.map(([name, label, value]) => ({ name, label, value }));
}
