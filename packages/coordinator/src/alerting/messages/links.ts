/** Where links in messages lead. */
import { traceIdOf, type Uuid7 } from '@trustmonitor/protocol';
export interface LinkSettings {
  /** The base URL of links. */
  readonly apiUrl: string;
  /** URL of a trace, with `{traceId}` in it; null: no such links. */
  readonly traceUrlTemplate: string | null;
  /** URL of a dashboard, with `{monitor}` in it; null: no such links. */
  readonly dashboardUrlTemplate: string | null;
}

/** The required placeholder in TM_DASHBOARD_URL_TEMPLATE. */
export const MONITOR_PLACEHOLDER = '{monitor}';

export function dashboardUrlOf(monitor: string, template: string | null): string | null {
  return template === null
    ? null
    : template.replaceAll(MONITOR_PLACEHOLDER, encodeURIComponent(monitor));
}

export function linksOf(
  config: Omit<LinkSettings, 'apiUrl'> & { publicUrl: string },
): LinkSettings {
  const { publicUrl: apiUrl, traceUrlTemplate, dashboardUrlTemplate } = config;
  return { apiUrl, traceUrlTemplate, dashboardUrlTemplate };
}

/** The console pages that messages link to. They open after sign-in. */
export const pagesOf = (publicUrl: string) => ({
  overview: `${publicUrl}/`,
  onCall: `${publicUrl}/on-call`,
  regions: `${publicUrl}/regions`,
  incident: (id: string): string => `${publicUrl}/incidents/${id}`,
  proof: (id: string): string => `${publicUrl}/incidents/${id}/evidence`,
  monitor: (id: string): string => `${publicUrl}/monitors/${encodeURIComponent(id)}`,
  warning: (id: string): string => `${publicUrl}/warnings/${id}`,
  slo: (id: string): string => `${publicUrl}/slos/${encodeURIComponent(id)}`,
});

/** The required placeholder in TM_TRACE_URL_TEMPLATE. */
export const TRACE_ID_PLACEHOLDER = '{traceId}';

export function traceUrlOf(round: Uuid7, template: string | null): string | null {
  return template === null ? null : template.replaceAll(TRACE_ID_PLACEHOLDER, traceIdOf(round));
}
