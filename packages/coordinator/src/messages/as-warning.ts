/** Anomalies and burn rate alerts have their own messages for their start and end. For all else, they are warnings. */
import type { Item } from '@trustmonitor/alerting';
import type { Uuid7 } from '@trustmonitor/protocol';
import { isWarning, type WarningMessage } from './kinds/warning.ts';
import { buildStory, type AlertMessage } from './story.ts';

export const BURN = 'burn';

type OfWarning = AlertMessage & { readonly warning: Uuid7 };

/** The page of the console that has its buttons. */
const findWarningPage = (message: OfWarning): string =>
  isWarning(message) ? message.links.warning : (buildStory(message).links[0]?.url ?? '');

export function asWarning(message: OfWarning, step: Item['step']): WarningMessage {
  const { at, since, warning, summary, links } = message;
  const {
    keys: [key = ''],
    severity,
    subject,
  } = buildStory(message);
  const {
    kind = BURN,
    reason = 'see its error budget',
    regions = [],
    runbook = null,
    acknowledged,
  } = message as Partial<WarningMessage>;
  return {
    type: `warning.${step}`,
    at,
    since,
    warning,
    key,
    kind,
    severity,
    monitor:
      'slo' in message
        ? { id: subject, name: message.name, target: message.sli }
        : (message as WarningMessage).monitor,
    summary,
    reason,
    advice: null,
    regions,
    ...(acknowledged && { acknowledged }),
    runbook,
    links: { warning: findWarningPage(message), runbook: links.runbook },
  };
}
