/** Where links in messages lead. */
import { MINUTE_MS, formatTimestamp } from '@trustmonitor/protocol';

/** The addresses of the operator's own tools. Null: no such links. */
export interface UrlTemplates {
  readonly traceUrlTemplate: string | null;
  readonly dashboardUrlTemplate: string | null;
  readonly logsUrlTemplate: string | null;
}

export interface LinkSettings extends UrlTemplates {
  /** The base URL of links. */
  readonly apiUrl: string;
}

export function linksOf(config: UrlTemplates & { publicUrl: string }): LinkSettings {
  const { publicUrl: apiUrl, traceUrlTemplate, dashboardUrlTemplate, logsUrlTemplate } = config;
  return { apiUrl, traceUrlTemplate, dashboardUrlTemplate, logsUrlTemplate };
}

/** The console pages that messages link to. They open after sign-in. */
export const pagesOf = (publicUrl: string) => ({
  overview: `${publicUrl}/`,
  review: (fromMs: number, toMs: number): string =>
    `${publicUrl}/alerts/review?from=${new Date(fromMs).toISOString()}&to=${new Date(toMs).toISOString()}`,
  onCall: `${publicUrl}/on-call`,
  regions: `${publicUrl}/regions`,
  incident: (id: string): string => `${publicUrl}/incidents/${id}`,
  proof: (id: string): string => `${publicUrl}/incidents/${id}/evidence`,
  monitor: (id: string): string => `${publicUrl}/monitors/${encodeURIComponent(id)}`,
  warning: (id: string): string => `${publicUrl}/warnings/${id}`,
  slo: (id: string): string => `${publicUrl}/slos/${encodeURIComponent(id)}`,
});

/** A problem begins before its alert, and the alert is read after it was sent. */
export const MARGIN_MS = 15 * MINUTE_MS;

/** What a dashboard or a search of logs is to show. */
interface Focus {
  readonly monitor?: string;
  readonly service: string;
  readonly fromMs: number;
  readonly toMs: number;
  readonly traceId: string | undefined;
}

const FILLERS = new Map<string, (focus: Focus) => string | number | undefined>([
  ['{service}', ({ service }) => service],
  ['{monitor}', ({ monitor }) => monitor],
  ['{from}', ({ fromMs }) => fromMs],
  ['{to}', ({ toMs }) => toMs],
  ['{fromIso}', ({ fromMs }) => formatTimestamp(fromMs)],
  ['{toIso}', ({ toMs }) => formatTimestamp(toMs)],
  ['{traceId}', ({ traceId }) => traceId],
]);
export const PLACEHOLDERS = [...FILLERS.keys()];

/** Other braces stay, because queries have them too. A value that is unknown is left empty. */
export function fillUrl(template: string | null, focus: Focus): string | null {
  const fill = (name: string): string => {
    const filler = FILLERS.get(name);
    return filler === undefined ? name : encodeURIComponent(filler(focus) ?? '');
  };
  return template && escapeSpaces(template).replaceAll(/\{\w+\}/g, fill);
}

export const fillTraceUrl = (template: string | null, traceId: string): string | null =>
  template && escapeSpaces(template).replaceAll('{traceId}', traceId);

const escapeSpaces = (url: string): string => url.replaceAll(/\s/g, '%20');
