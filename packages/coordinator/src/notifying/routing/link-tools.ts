/** Links each alert about a monitor to the operator's dashboard, logs and trace. */
import type { AlertFacts } from '@trustmonitor/alerting';
import type { RoutingState } from '@trustmonitor/alerting/routing';
import { SERVICE_LABEL } from '@trustmonitor/protocol';
import { isIncident } from '../../messages/kinds/incident.ts';
import { findMonitor } from '../../messages/kinds/which-monitor.ts';
import { MARGIN_MS, fillTraceUrl, fillUrl, type UrlTemplates } from '../../messages/links.ts';
import { findStart } from '../../messages/story-facts.ts';
import type { AlertMessage } from '../../messages/story.ts';
import { addToolLinks } from '../../messages/tool-links.ts';
import { describeSymptom, type TraceQuestion } from './problem-traces.ts';
import type { Notification } from '../delivery/enqueue.ts';
import type { RoutingInput } from './store.ts';

/** Returns a function that adds the links of any of these notifications to its final message. */
export async function loadToolLinks(
  notifications: readonly Notification[],
  state: RoutingState,
  { before, config, atMs, findTraces }: RoutingInput,
  {
    dashboardUrlTemplate = null,
    logsUrlTemplate = null,
    traceUrlTemplate = null,
  }: Partial<UrlTemplates> = {},
): Promise<(final: AlertMessage, notification: Notification) => AlertMessage> {
  const locate = ({ item, message }: Notification) => {
    const facts = (state.alerts.get(item.alert) ?? before.alerts.get(item.alert))?.facts;
    const monitor = nameMonitor(message, facts);
    if (monitor === undefined) return null;
    const { labels = {} } = config.subjects.get(monitor)?.monitor ?? facts?.monitor ?? {};
    return { monitor, service: labels[SERVICE_LABEL] ?? monitor, settleMs: facts?.settleMs ?? 0 };
  };
  const questions = new Map<string, TraceQuestion>();
  const needsTraces = traceUrlTemplate !== null || logsUrlTemplate?.includes('{traceId}') === true;
  for (const one of needsTraces ? notifications : []) {
    const place = locate(one);
    const asksNothing = one.item.step === 'resolved' || one.item.step === 'acknowledged';
    if (place === null || asksNothing || findOwnTrace(one) !== undefined) continue;
    questions.set(one.item.alert, { ...place, ...describeSymptom(one.message, place.settleMs) });
  }
  const traces = await findTraces?.(questions);
  return (final, one) => {
    const place = locate(one);
    if (place === null) return final;
    const traceId = findOwnTrace(one) ?? traces?.get(one.item.alert);
    const fromMs = Date.parse(findStart(final)) - MARGIN_MS;
    const focus = { ...place, traceId, fromMs, toMs: Math.round(atMs) + MARGIN_MS };
    return addToolLinks(final, {
      links: {
        dashboard: fillUrl(dashboardUrlTemplate, focus),
        logs: fillUrl(logsUrlTemplate, focus),
      },
      trace:
        traceId === undefined
          ? null
          : { id: traceId, url: fillTraceUrl(traceUrlTemplate, traceId) },
    });
  };
}

/** For an SLO of several monitors, one that spends its budget. */
function nameMonitor(message: AlertMessage, facts: AlertFacts | undefined): string | undefined {
  if ('slo' in message && message.monitor !== null) return message.monitor;
  return facts?.kind === 'slo' ? facts.about?.[0] : findMonitor(message)?.id;
}

/** That of the round that decided an incident's step. For a flapping monitor, a recovery does not show the problem. */
function findOwnTrace({ item, message }: Notification): string | undefined {
  if (!isIncident(message)) return undefined;
  return item.alert === message.incident || message.verdict !== 'up'
    ? message.trace?.id
    : undefined;
}
