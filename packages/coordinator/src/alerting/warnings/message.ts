/** The notification about a warning; also the webhook payload. */
import type { Item } from '@trustmonitor/alerting';
import { formatTimestamp, targetOf, type Monitor } from '@trustmonitor/protocol';
import { pagesOf } from '../messages/links.ts';
import { runbookUrl } from '../messages/runbooks.ts';
import type { StoredWarning } from './warnings-table.ts';
import type { WarningMessage } from '../messages/payloads.ts';

export function warningMessage(
  step: Item['step'],
  warning: StoredWarning,
  { monitor, atMs, apiUrl }: { monitor: Monitor; atMs: number; apiUrl: string },
): WarningMessage {
  const { id, alertKey, kind, severity, reason, advice, regions } = warning;
  return {
    type: `warning.${step}`,
    at: formatTimestamp(atMs),
    since: formatTimestamp(warning.openedAt.getTime()),
    warning: id,
    key: alertKey,
    kind,
    severity,
    monitor: { id: monitor.id, name: monitor.name, target: targetOf(monitor.check) },
    summary: summaryOf(step, warning),
    reason,
    advice,
    regions,
    runbook: monitor.runbook,
    links: { warning: pagesOf(apiUrl).warning(id), runbook: runbookUrl(apiUrl, 'warning') },
  };
}

function summaryOf(step: Item['step'], warning: StoredWarning): string {
  const { summary, resolution, acknowledged } = warning;
  if (step === 'resolved') return `Resolved: ${summary} (${resolution ?? ''})`;
  if (step !== 'acknowledged' || acknowledged === null) return summary;
  const { by, note } = acknowledged;
  return `${by} acknowledged: ${summary}${note === null ? '' : ` (${note})`}`;
}
