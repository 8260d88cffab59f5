/** Composes the way from an alert to a person, and the checks that this way works. */
import type { Message } from './alerting/channels/registry.ts';
import { OutboxSender } from './alerting/delivery/outbox-sender.ts';
import type { SentPages } from './alerting/repair/sent-pages.ts';
import { escalateAlert as escalate } from './alerting/routing/escalate.ts';
import { AlertRouter } from './alerting/routing/router.ts';
import { TrustScorer } from './alerting/agent-flags/trust-scorer.ts';
import { DeadMan } from './alerting/self-monitoring/dead-man.ts';
import { DirectNotices } from './alerting/self-monitoring/notices/direct-notices.ts';
import type { SelfCheckTimes } from './alerting/self-monitoring/self-check/self-check.ts';
import {
  SelfMonitoring,
  type SelfMonitoringDeps,
} from './alerting/self-monitoring/self-monitoring.ts';
import type { HeldPings } from './fleet/heartbeats/ping-intake.ts';
import type { Common } from './common.ts';
import type { CoordinatorConfig } from './config.ts';
import type { DecisionLoop } from './core/loop/decision-loop.ts';
import { whyIdle } from './core/loop/liveness.ts';
import { launch } from './foundations.ts';
import type { Closing } from './platform/runtime/closing.ts';

/** What has happened outside the database, and so outlasts a reload of the coordinator's parts. */
export interface Lasting {
  readonly pings: HeldPings;
  readonly sent: SentPages;
}

interface AlertingDeps extends Pick<SelfMonitoringDeps, 'roster' | 'drains' | 'loop'> {
  readonly selfCheckTimes: SelfCheckTimes | null;
  readonly lasting: Lasting;
}

export interface Alerting {
  readonly router: AlertRouter;
  readonly outbox: OutboxSender;
  readonly direct: DirectNotices;
  /** Call when there is a message to send. */
  readonly onQueued: () => void;
  /** Whether an outage would be notified. Null without the self-check. */
  readonly own: SelfMonitoring | null;
  readonly trust: TrustScorer;
}

/** The router is a leader task, and self-monitoring needs the loop, so neither is started here. */
export async function openAlerting(
  common: Common,
  { stateFile, watchedDisk }: CoordinatorConfig,
  closing: Closing,
  { roster, drains, loop, selfCheckTimes, lasting }: AlertingDeps,
): Promise<Alerting> {
  const { pool, bus, keyRings, reportKey, secretBox, network, me, apiUrl, clock, log } = common;
  // A page must not wait for other work, so these connections are reserved for it.
  const database = pool.inLane('notifying');
  await lasting.sent.restore(database, clock());
  const onSent = (channel: string, { id, payload }: Pick<Message, 'id' | 'payload'>): void =>
    lasting.sent.note({ id, channel, payload, sentAtMs: clock() });
  const outbox = new OutboxSender({ database, secretBox, escalate, onSent, apiUrl, clock, log });
  await launch(outbox, closing);
  const direct = await launch(new DirectNotices({ database, log }, stateFile), closing);
  const onQueued = (): void => outbox.wake();
  const router = new AlertRouter({ database, apiUrl, onQueued, clock, log });
  const own =
    selfCheckTimes &&
    new SelfMonitoring(
      {
        database,
        bus,
        keyRings,
        reportKey,
        secretBox,
        roster,
        drains,
        direct,
        onQueued,
        loop,
        network,
        me,
        name: me.name,
        apiUrl,
        clock,
        log,
      },
      selfCheckTimes,
      watchedDisk,
    );
  const trust = new TrustScorer({
    database: common.database,
    keyRings,
    apiUrl,
    onQueued,
    clock,
    log,
  });
  await launch(trust, closing);
  return { router, outbox, direct, onQueued, own, trust };
}

/** An external service alerts when the pings stop. They begin once the self-check has passed. */
export function openDeadMan(
  { pool, bus, log }: Common,
  { deadMan: settings }: CoordinatorConfig,
  closing: Closing,
  { loop, own }: { readonly loop: DecisionLoop; readonly own: SelfMonitoring | null },
): void {
  if (settings === null) return;
  const { url, authorization, intervalMs } = settings;
  const database = pool.inLane('notifying');
  const idle = async () => own?.failing ?? whyIdle({ database, bus, loop });
  const deadMan = new DeadMan({ url, authorization, intervalMs, whyIdle: idle, log });
  closing.add(() => deadMan.stop());
  if (own === null) deadMan.start();
  else own.check.onFirstPass = () => deadMan.start();
}
