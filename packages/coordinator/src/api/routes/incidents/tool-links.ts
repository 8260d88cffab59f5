/** The links that an incident's messages have, for its page. */
import {
  SERVICE_LABEL,
  traceIdOf,
  type IncidentDetail,
  type Monitor,
  type Uuid7,
} from '@trustmonitor/protocol';
import { MARGIN_MS, fillTraceUrl, fillUrl } from '../../../messages/links.ts';
import { linksTo } from '../../../messages/story-facts.ts';
import type { StoredIncident } from '../../../platform/store/incidents.ts';
import type { ApiContext } from '../../http/context.ts';

/** `round` is one that failed. */
export function showToolLinks(
  { monitor, openedAtMs, resolvedAtMs }: StoredIncident,
  definition: Monitor | undefined,
  round: Uuid7 | undefined,
  { settings, clock }: Pick<ApiContext, 'settings' | 'clock'>,
): Pick<IncidentDetail, 'service' | 'links'> {
  const service = definition?.labels[SERVICE_LABEL];
  const traceId = round === undefined ? undefined : traceIdOf(round);
  const [fromMs, toMs] = [openedAtMs - MARGIN_MS, Math.round(resolvedAtMs ?? clock()) + MARGIN_MS];
  const focus = { monitor, service: service ?? monitor, fromMs, toMs, traceId };
  const links = linksTo({
    Dashboard: fillUrl(settings.dashboardUrlTemplate, focus),
    Logs: fillUrl(settings.logsUrlTemplate, focus),
    Trace: traceId && fillTraceUrl(settings.traceUrlTemplate, traceId),
  });
  return { ...(service !== undefined && { service }), ...(links.length > 0 && { links }) };
}
