/** Writes a notification, and adds it to its channel's batch. Every notification passes here. */
import type { Verdict } from '@trustmonitor/protocol';
import { withItem } from '../grouping/batches.ts';
import { nameDependency } from '../holds/dependencies.ts';
import {
  CALM,
  findFlappingVerdict,
  findNotifiedVerdict,
  noteNotifiedVerdict,
} from '../holds/flapping.ts';
import { nameStandIn } from '../holds/spares.ts';
import { findReceiver, type AlertState } from '../model/alert.ts';
import type { AlertFacts } from '../model/facts.ts';
import { isPage, type Item, type ItemStep } from '../model/message.ts';
import { isResponder, type Receiver } from '../model/receiver.ts';
import { nameFormerly } from '../receivers/listeners.ts';
import type { Turn } from '../turn-state.ts';

interface Options extends Pick<Item, 'isSummary' | 'isFirst' | 'standsFor'> {
  readonly isPagedAgain?: boolean;
  /** When its `groupWait` ends, if that has begun before. */
  readonly readyAtMs?: number | undefined;
}

export function enqueue(
  turn: Turn,
  alert: AlertState,
  receiver: Receiver,
  step: ItemStep,
  { isPagedAgain, readyAtMs, ...more }: Options = {},
): void {
  const { atMs, config, batches } = turn;
  const { facts, newest, acknowledged, over } = alert;
  const { isPaging, perGroup } = config.channels.get(receiver.channel) ?? {};
  const news = step === 'resolved' ? over?.id : step === 'acknowledged' ? acknowledged?.id : newest;
  const item = {
    alert: facts.key,
    step,
    news: news ?? newest,
    ...describeFlapping(turn, facts, step),
    ...(isResponder(receiver) && nameStandIn(facts, config)),
    ...(receiver.knownAs && { knownAs: receiver.knownAs }),
    ...(receiver.onlyTo && step === 'updated' && !more.isSummary && { onlyTo: receiver.onlyTo }),
    ...(over === null && nameDependency(alert, receiver.channel, turn)),
    ...nameFormerly(alert, receiver),
    ...(isPagedAgain && isPaging && !perGroup && { reopens: true as const }),
    ...(acknowledged && { isAnswered: true as const }),
    ...more,
  };
  const waitsUntilMs = Math.min(atMs + receiver.groupWaitMs, readyAtMs ?? Infinity);
  const batch = withItem(batches.get(receiver.group), receiver, item, waitsUntilMs);
  batches.set(receiver.group, facts.source ? { ...batch, isInbound: true } : batch);
  noteVerdict(turn, facts, receiver, item.verdict ?? (over === null ? facts.verdict : 'up'));
}

/** Records that the page of the alert `by`, if that still waits for the channel, stands for the alert `key` too. */
export function noteCover(
  { alerts, batches }: Turn,
  by: string,
  key: string,
  channel: string,
): void {
  const peer = alerts.get(by);
  const group = peer && findReceiver(peer, channel)?.group;
  const batch = group === undefined ? undefined : batches.get(group);
  const place = batch?.pending.findLastIndex((one) => one.alert === by && isPage(one)) ?? -1;
  const page = batch?.pending[place];
  if (group === undefined || batch === undefined || page === undefined) return;
  const standsFor = [...new Set([...(page.standsFor ?? []), key])];
  batches.set(group, { ...batch, pending: batch.pending.with(place, { ...page, standsFor }) });
}

export const readVerdict = ({ incidents }: Turn, monitor: string): Verdict =>
  incidents.get(monitor)?.verdict ?? 'up';

/** A message about flapping gives the present state, and the latest incident's reason. */
function describeFlapping(
  turn: Turn,
  { kind, monitor }: AlertFacts,
  step: ItemStep,
): { verdict?: Verdict; news?: number } {
  if (kind !== 'flapping' || monitor === null) return {};
  const news = step === 'acknowledged' ? null : (turn.monitors.get(monitor.id)?.lastTurn ?? null);
  return { verdict: readVerdict(turn, monitor.id), ...(news !== null && { news }) };
}

/** Notes what a channel was last told about a flapping monitor. */
function noteVerdict(
  { monitors, config }: Turn,
  { kind, monitor }: AlertFacts,
  { channel }: Receiver,
  verdict: Verdict | null,
): void {
  // The end of a warning does not say that its monitor is up.
  if (monitor === null || verdict === null || !['incident', 'flapping'].includes(kind)) return;
  const memory = monitors.get(monitor.id) ?? CALM;
  const wasNotifiedOfFlapping =
    kind === 'flapping' || findNotifiedVerdict(memory, channel) !== undefined;
  if (memory.flappingSinceMs === null || !wasNotifiedOfFlapping) return;
  const { perGroup, isProgram = false } = config.channels.get(channel) ?? {};
  const isApart = kind === 'incident' && perGroup === undefined && !isProgram;
  const ofFlapping = isApart && { ofFlapping: findFlappingVerdict(memory, channel) };
  monitors.set(monitor.id, noteNotifiedVerdict(memory, { channel, verdict, ...ofFlapping }));
}
