/**
 * The life of a source's alert.
 *
 *     none -- it fires ----------------------------------> open       notified
 *     open -- it is repeated ----------------------------> open       takes the new words
 *     open -- it is worse, new, or another team's -------> open       notified, no longer acknowledged
 *     open -- the sender or a person acknowledges it ----> open
 *     open -- the sender, a person or time resolves it --> resolved   notified
 *
 * It is stored as a warning without monitors, so code that signs incidents or counts downtime never sees it. It is
 * grouped apart from our own alerts, and waits behind them in the router and the outbox, so that a storm from another
 * tool delays no page about an outage.
 */
import { hash } from 'node:crypto';
import { isWorse, type AlertFacts } from '@trustmonitor/alerting';
import { formatTimestamp, type Source } from '@trustmonitor/protocol';
import { newRoundId } from '../../core/rounds/round-id.ts';
import { partsOf } from '../../platform/runtime/parts.ts';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { rewordAlerts } from '../../messages/alerts-table.ts';
import { loadAckEnds } from '../../recipients/on-call/ack-end.ts';
import {
  inboundFacts,
  storeSteps,
  type InboundStep,
  type StepContext,
} from '../warnings/inbound.ts';
import {
  selectOpenInbound,
  upsertWarnings,
  type InboundWarning,
} from '../warnings/warnings-table.ts';
import { cleanContent } from './clean.ts';
import type { Firing, Signal } from './formats/format.ts';
import { loadTeams, placeAlert, type Teams } from './placement.ts';

/** Prometheus repeats a recovery for this long, so it survives a shorter restart. */
const LOST_RECOVERY_MS = 900_000;

type Change = InboundStep | { readonly step: 'repeated'; readonly warning: InboundWarning };

interface Scene extends Teams {
  readonly source: Source;
  readonly atMs: number;
  readonly findAckEnd: (facts: AlertFacts) => Date | null;
}

export const nameSubject = ({ id }: Source, key: string): string =>
  `${id}/${hash('sha256', key).slice(0, 32)}`;

/** Call under the source's lock. Returns by how many its open alerts have grown. */
export async function applySignals(
  tx: Queryable,
  source: Source,
  signals: readonly Signal[],
  context: StepContext,
): Promise<number> {
  const hasAck = signals.some(({ action }) => action === 'acknowledge');
  const findAckEnd = hasAck ? await loadAckEnds(tx, context) : () => null;
  const scene = { source, ...(await loadTeams(tx)), atMs: context.atMs, findAckEnd };
  const latest = new Map(signals.map((signal) => [nameSubject(source, signal.key), signal]));
  let growth = 0;
  for (const part of partsOf([...latest])) {
    const open = await selectOpenInbound(
      tx,
      part.map(([subject]) => subject),
    );
    const decided = await mapInSlices(part, ([key, one]) => decide(one, open.get(key), scene));
    const changes = decided.filter((one) => one !== null);
    const list = (step: Change['step']) =>
      changes.filter((one) => one.step === step).map(({ warning }) => warning);
    const reworded = list('repeated').filter(({ subject, summary, reason }) => {
      const known = open.get(subject);
      return known?.summary !== summary || known.reason !== reason;
    });
    await storeSteps(
      tx,
      changes.filter((one) => one.step !== 'repeated'),
      context,
    );
    await upsertWarnings(tx, list('repeated'));
    await rewordAlerts(tx, reworded);
    growth += list('opened').length - list('resolved').length;
  }
  return growth;
}

export function resolve(warning: InboundWarning, resolution: string, atMs: number): InboundStep {
  const resolvedAt = new Date(Math.max(atMs, warning.openedAt.getTime()));
  return { step: 'resolved', warning: { ...warning, resolvedAt, resolution } };
}

function decide(signal: Signal, known: InboundWarning | undefined, scene: Scene): Change | null {
  const { source, atMs } = scene;
  if (signal.action === 'fire') {
    const warning = newWarning(signal, scene);
    return known === undefined ? { step: 'opened', warning } : fireAgain(known, warning);
  }
  if (known === undefined) return null;
  if (signal.action === 'acknowledge') {
    if (known.acknowledged !== null) return null;
    const end = scene.findAckEnd(inboundFacts(known));
    const acknowledged = {
      by: `Source ${source.id}`,
      at: formatTimestamp(atMs),
      note: null,
      ...(end && { until: end.toISOString() }),
    };
    return { step: 'acknowledged', warning: { ...known, acknowledged } };
  }
  const { startsAtMs = Infinity, endsAtMs = Infinity } = signal;
  // A replica of the sender can be late with the recovery of an earlier firing.
  if (Math.max(startsAtMs, endsAtMs) < (known.inbound.startsAtMs ?? 0)) return null;
  return resolve(known, signal.resolution ?? `reported by ${source.id}`, atMs);
}

function fireAgain(known: InboundWarning, sent: InboundWarning): Change {
  const { id, alertKey, openedAt, inbound } = known;
  const { startsAtMs, firedAtMs, links } = sent.inbound;
  const lastKnownMs = Math.max(inbound.startsAtMs ?? Infinity, inbound.firedAtMs);
  const isNew = (startsAtMs ?? 0) > lastKnownMs + LOST_RECOVERY_MS;
  if (isNew || isWorse(sent.severity, known.severity) || sent.teams.join() !== known.teams.join()) {
    return { step: 'updated', warning: { ...sent, id, alertKey, openedAt } };
  }
  const { summary, reason } = sent;
  const warning = { ...known, summary, reason, inbound: { ...inbound, firedAtMs, links } };
  return { step: 'repeated', warning };
}

export function newWarning(
  { key, content, startsAtMs, isMeta }: Firing,
  scene: Omit<Scene, 'findAckEnd'>,
): InboundWarning {
  const { source, atMs } = scene;
  const { summary, reason, labels: sent, links } = cleanContent(content);
  const { teams, labels, note } = placeAlert(source, sent, scene);
  const id = newRoundId(atMs);
  return {
    id,
    kind: 'inbound',
    subject: nameSubject(source, key),
    isShared: false,
    teams,
    alertKey: `warning/${id}`,
    severity: content.severity,
    stage: 0,
    summary,
    reason,
    advice: content.advice ?? note ?? null,
    regions: [],
    openedAt: new Date(atMs),
    resolvedAt: null,
    resolution: null,
    acknowledged: null,
    inbound: {
      source: source.id,
      group: source.group ?? null,
      labels,
      links,
      startsAtMs: startsAtMs ?? null,
      firedAtMs: atMs,
      ...(isMeta ? { isMeta } : source.urgency === 'high' && { isUrgent: true }),
    },
  };
}
