/** The steps of warnings that sources send, many at a time. Callers hold the lock of the source. */
import { isWorse, type AlertChange, type AlertFacts } from '@trustmonitor/alerting';
import { selectableOfSource, type InboundDetails } from '@trustmonitor/protocol';
import { partsOf } from '../../platform/runtime/parts.ts';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { insertAlertEvents, type NewAlertEvent } from '../../messages/alerts-table.ts';
import type { InboundMessage } from '../../messages/kinds/inbound.ts';
import { writeWarning } from '../../messages/kinds/warning.ts';
import { upsertWarnings, type InboundWarning } from './warnings-table.ts';

export interface InboundStep {
  readonly step: AlertChange['step'];
  /** As it is after the step. */
  readonly warning: InboundWarning;
}

export interface StepContext {
  readonly atMs: number;
  readonly apiUrl: string;
}

export async function storeSteps(
  tx: Queryable,
  steps: readonly InboundStep[],
  context: StepContext,
): Promise<void> {
  for (const part of partsOf(steps)) {
    const warnings = part.map(({ warning }) => warning);
    const events = await mapInSlices(part, (one) => buildEvent(one, context));
    await upsertWarnings(tx, warnings);
    await insertAlertEvents(tx, events);
  }
}

export function showInbound({ source, group, labels, links }: InboundDetails): InboundDetails {
  return { source, group, labels, links };
}

export function inboundFacts(warning: InboundWarning): AlertFacts {
  const { alertKey: key, severity, teams, inbound } = warning;
  return {
    key,
    kind: 'warning',
    source: inbound.source,
    monitor: { ...selectableOfSource(inbound), teams },
    severity,
    verdict: null,
    regionsDown: [],
    dependsOn: [],
    settleMs: 0,
    alerts: null,
    ...(!isWorse(severity, 'warning') && inbound.isUrgent !== true && { pagesBy: 'warning-route' }),
  };
}

function buildEvent({ step, warning }: InboundStep, context: StepContext): NewAlertEvent {
  const { inbound, acknowledged } = warning;
  const { source, labels } = inbound;
  const monitor = {
    id: selectableOfSource(inbound).id,
    name: labels['alertname'] ?? source,
    target: source,
  };
  const message: InboundMessage = {
    ...writeWarning(step, warning, { ...context, monitor, runbook: null }),
    inbound: showInbound(inbound),
  };
  return { step, facts: inboundFacts(warning), message, ackUntil: acknowledged?.until };
}
