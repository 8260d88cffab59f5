/** Where links in messages lead. */
export interface LinkSettings {
  /** What links in messages start with. */
  readonly apiUrl: string;
  /** URL of a trace, with `{traceId}` in it; null: no such links. */
  readonly traceUrlTemplate: string | null;
  /** URL of a dashboard, with `{monitor}` in it; null: no such links. */
  readonly dashboardUrlTemplate: string | null;
}

/** What a template of TM_DASHBOARD_URL_TEMPLATE must have in it. */
export const MONITOR_PLACE = '{monitor}';

/** Null without a template. */
export function dashboardUrlOf(monitor: string, template: string | null): string | null {
  return template === null ? null : template.replaceAll(MONITOR_PLACE, encodeURIComponent(monitor));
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
  regions: `${publicUrl}/regions`,
  incident: (id: string): string => `${publicUrl}/incidents/${id}`,
  proof: (id: string): string => `${publicUrl}/incidents/${id}/evidence`,
  monitor: (id: string): string => `${publicUrl}/monitors/${encodeURIComponent(id)}`,
  slo: (id: string): string => `${publicUrl}/slos/${encodeURIComponent(id)}`,
});
