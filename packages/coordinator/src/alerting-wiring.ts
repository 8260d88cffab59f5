/** Composes the way from an alert to a person, and the checks that this way works. */
import { ChatEditor } from './notifying/chat/editor.ts';
import { ChatListener } from './notifying/chat/listener.ts';
import { DependencyAsker } from './alerting/dependencies/asker.ts';
import { AnswerChecker } from './notifying/delivery/answer-checker.ts';
import { postgresOutbox } from './notifying/delivery/postgres-outbox.ts';
import { ReceiptChecker } from './notifying/delivery/receipts.ts';
import { storedDirectory } from './notifying/delivery/stored-directory.ts';
import { storedQuestions } from './notifying/delivery/stored-questions.ts';
import { AlertMailCounter, type UncountedMail } from './notifying/delivery/mail-counter.ts';
import { createSend, type Send } from './notifying/delivery/send-message.ts';
import {
  OutboxSender,
  type Attempt,
  type OutboxSenderDeps,
} from './notifying/delivery/outbox-sender.ts';
import type { SentPages } from './notifying/repair/sent-pages.ts';
import { storedAlerts } from './notifying/routing/stored-alerts.ts';
import { OverduePages } from './notifying/delivery/overdue-pages.ts';
import { AlertRouter } from './notifying/routing/router.ts';
import { recallAlerts } from './notifying/in-memory/recall.ts';
import { readSnapshot } from './notifying/in-memory/snapshot.ts';
import { StoreSwitch } from './notifying/in-memory/store-switch.ts';
import { type Unstored, orGiveUp } from './notifying/in-memory/unstored.ts';
import { linksOf } from './messages/links.ts';
import { TrustScorer } from './alerting/agent-flags/trust-scorer.ts';
import { DeadMan, type DeadManDeps } from './notifying/self-monitoring/dead-man.ts';
import { DirectNotices } from './notifying/self-monitoring/notices/direct-notices.ts';
import type { FiringNotice } from './notifying/self-monitoring/notices/notices.ts';
import {
  SELF_CHECK_TIMES,
  type SelfCheckTimes,
} from './notifying/self-monitoring/self-check/self-check.ts';
import {
  SelfMonitoring,
  whyUnwritable,
  type SelfMonitoringDeps,
} from './notifying/self-monitoring/self-monitoring.ts';
import type { HeldPings } from './fleet/heartbeats/ping-intake.ts';
import type { Common } from './common.ts';
import type { CoordinatorConfig } from './config.ts';
import type { DecisionLoop } from './core/loop/decision-loop.ts';
import { whyIdle } from './core/loop/liveness.ts';
import { launch } from './foundations.ts';
import type { LastHost } from './platform/store/connector.ts';

/** What has happened outside the database, and so outlasts a reload of the coordinator's parts. */
export interface Lasting {
  readonly lastHost: LastHost;
  readonly pings: HeldPings;
  /** The newest cosigned checkpoints. */
  readonly citedNotes: string[];
  readonly sent: SentPages;
  readonly unstored: Unstored;
  readonly uncountedMails: Set<UncountedMail>;
  /** Those that still need their recovery. */
  readonly notices: Map<string, FiringNotice>;
}

interface AlertingDeps extends Pick<SelfMonitoringDeps, 'roster' | 'loop'> {
  readonly selfCheckTimes: SelfCheckTimes | null;
  readonly lasting: Lasting;
}

export interface Alerting {
  readonly router: AlertRouter;
  readonly outbox: OutboxSender;
  readonly chats: ChatListener;
  readonly chatEditor: ChatEditor;
  readonly dependencies: DependencyAsker;
  readonly direct: DirectNotices;
  /** Call when there is a message to send. */
  readonly onQueued: () => void;
  /** Whether an outage would be notified. Null without the self-check. */
  readonly own: SelfMonitoring | null;
  /** Goes on in memory while nothing can be recorded. */
  readonly stores: StoreSwitch;
  readonly trust: TrustScorer;
}

/** The router and the chats are leader tasks, and self-monitoring and dependencies need the loop, so none is started here. */
export async function openAlerting(
  common: Common,
  config: CoordinatorConfig,
  closing: AsyncDisposableStack,
  { selfCheckTimes: times, ...deps }: AlertingDeps,
): Promise<Alerting> {
  const { pool, apiUrl, calm, clock, log } = common;
  // A page must not wait for other work, so these connections are reserved for it.
  const database = pool.inLane('notifying');
  const { lasting } = deps;
  await orGiveUp(lasting.sent.restore(database, clock()), 'sent messages', common);
  await orGiveUp(recallAlerts(database, lasting.unstored, lasting.sent), 'alerts', common);
  // The sender starts first, and the switch needs it.
  let stores: StoreSwitch | null = null;
  const onAttempt = (attempt: Attempt): void => {
    const sent = { ...attempt, sentAtMs: clock() };
    if (lasting.sent.note(sent)) stores?.tellSent(sent);
  };
  const isBehind = (): boolean => stores?.isBehind ?? lasting.unstored.handovers.size > 0;
  const [findStores, wakeRouter] = [() => stores, (): void => router.wake()];
  const { chats, chatEditor } = createChats(common, findStores, wakeRouter);
  const dependencies = createAsker(common, deps, findStores, wakeRouter);
  const overdue = createOverdue(common, { dependencies, chats }, () => answers.catchUp());
  const send = await openSend(common, closing, lasting);
  const hooks = { overdue, onAttempt, isBehind, send };
  const { outbox, answers } = await openOutbox(common, closing, chatEditor, hooks);
  const direct = await launch(
    new DirectNotices({ database, log }, config.stateFile, lasting.notices),
    closing,
  );
  const onQueued = (): void => outbox.wake();
  const onRouted = (): void => {
    onQueued();
    stores?.readAlerts();
    if (chats.isInUse) chatEditor.wake();
  };
  const router: AlertRouter = new AlertRouter({
    database,
    dependencies,
    apiUrl,
    links: linksOf(config),
    onQueued: onRouted,
    overdue,
    isBehind,
    calm,
    clock,
    log,
  });
  const parts = { ...deps, direct, answers, router, dependencies, onQueued, send };
  const watch = await openWatch(common, config, parts, times);
  stores = watch.stores;
  const trust = await launch(new TrustScorer(common), closing);
  return { router, outbox, chats, chatEditor, dependencies, direct, onQueued, ...watch, trust };
}

type Answers = Pick<AnswerChecker, 'wake' | 'catchUp'>;

/** For every sender, with the database and without it. */
async function openSend(
  common: Common,
  closing: AsyncDisposableStack,
  { uncountedMails: uncounted }: Lasting,
): Promise<Send> {
  const database = common.pool.inLane('delivering');
  const counter = new AlertMailCounter({ database, log: common.log, uncounted });
  return (await launch(counter, closing)).watch(createSend(common));
}

/** The sender over PostgreSQL, and the jobs that follow up on what it has sent. */
async function openOutbox(
  { pool, secretBox, apiUrl, clock, log }: Common,
  closing: AsyncDisposableStack,
  chatEditor: ChatEditor,
  hooks: Pick<OutboxSenderDeps, 'overdue' | 'onAttempt' | 'isBehind' | 'send'>,
): Promise<{ outbox: OutboxSender; answers: Answers }> {
  const database = pool.inLane('delivering');
  const deps = { database, stored: storedAlerts(database), secretBox, apiUrl, clock, log };
  const receipts = await launch(new ReceiptChecker(deps), closing);
  const answers = await launch(new AnswerChecker(deps, storedQuestions(deps)), closing);
  const store = postgresOutbox(database, (outcome) => {
    if (outcome.receipts !== undefined) receipts.wake();
    if (outcome.questions !== undefined) answers.wake();
    if (outcome.chat && outcome.ok) chatEditor.wake();
  });
  const outbox = new OutboxSender({ ...deps, ...hooks, store, directory: storedDirectory(deps) });
  return { outbox: await launch(outbox, closing), answers };
}

function createChats(
  { pool, database, secretBox, apiUrl, clock, log }: Common,
  stores: () => StoreSwitch | null,
  onAnswered: () => void,
): Pick<Alerting, 'chats' | 'chatEditor'> {
  const shared = { secretBox, apiUrl, clock, log };
  // An answer stops a page, so it must not wait for background work.
  const delivering = pool.inLane('delivering');
  const memory = () => stores()?.alerts ?? null;
  const stored = storedAlerts(delivering, async () => memory()?.catchUp());
  return {
    chats: new ChatListener({
      ...shared,
      database: delivering,
      background: database,
      stored,
      memory,
      onAnswered,
    }),
    chatEditor: new ChatEditor({ ...shared, database, stored: storedAlerts(database) }),
  };
}

const createOverdue = (
  common: Common,
  { dependencies: checks, chats }: Pick<Alerting, 'dependencies' | 'chats'>,
  takeAnswers: () => Promise<void>,
): OverduePages =>
  new OverduePages({ ...common, checks, takeAnswers, awaitsClicks: () => chats.isStarting });

function createAsker(
  common: Common,
  { loop }: Pick<AlertingDeps, 'loop'>,
  stores: () => StoreSwitch | null,
  onAnswer: () => void,
): DependencyAsker {
  return new DependencyAsker({
    ...common,
    listLoops: () =>
      [stores()?.checking ?? [], { loop: loop(), shards: loop().ownedShards }].flat(),
    listTeams: (monitor) => stores()?.listTeams(monitor) ?? [],
    countShards: () => loop().shardCount,
    onAnswer,
  });
}

/** Self-monitoring finds that nothing can be recorded, and the switch then goes on in memory. */
async function openWatch(
  common: Common,
  config: CoordinatorConfig,
  deps: Omit<AlertingDeps, 'selfCheckTimes'> &
    Pick<Alerting, 'direct' | 'router' | 'dependencies' | 'onQueued'> & {
      readonly answers: Answers;
      readonly send: Send;
    },
  times: SelfCheckTimes | null,
): Promise<Pick<Alerting, 'own' | 'stores'>> {
  const { pool, network, me, clock } = common;
  const shared = {
    ...common,
    ...deps,
    database: pool.inLane('notifying'),
    findCongestion: () => pool.findCongestion('notifying'),
    name: me.name,
  };
  const own: SelfMonitoring | null =
    times &&
    new SelfMonitoring(
      { ...shared, memory: () => stores, inMemory: deps.lasting.unstored.watched },
      times,
      config.watchedDisk,
    );
  const stores = new StoreSwitch(
    {
      ...shared,
      sent: deps.lasting.sent,
      unstored: deps.lasting.unstored,
      backgroundDatabase: common.database,
      sender: { network, coordinator: me.id },
      links: linksOf(config),
      isWritable: () => deps.loop().canWrite,
      findObstacle() {
        const why = own ? own.whyUnrecorded : whyUnwritable(deps.loop());
        if (why !== null) return { why, monitors: null };
        const monitors = deps.loop().refusedMonitors;
        return monitors.size === 0 ? null : { why: 'the database refuses its checks', monitors };
      },
      hearsMostRegions: () => deps.roster.hearsMostRegions === true,
      onStored() {
        deps.router.wake();
        deps.answers.wake();
        deps.onQueued();
      },
    },
    await readSnapshot(common.database, clock()),
    (times ?? SELF_CHECK_TIMES).tickMs,
  );
  return { own, stores };
}

/** An external service alerts when the pings stop. They begin once the self-check has passed. */
export function openDeadMan(
  { pool, bus, log }: Common,
  { deadMan: setting, deadManIntervalMs: intervalMs }: CoordinatorConfig,
  closing: AsyncDisposableStack,
  { loop, own }: { readonly loop: DecisionLoop; readonly own: SelfMonitoring | null },
  stored: DeadManDeps['target'],
): void {
  const database = pool.inLane('notifying');
  const idle = async () => own?.failing ?? whyIdle({ database, bus, loop });
  const deadMan = new DeadMan({
    target: () => setting ?? stored(),
    intervalMs,
    whyIdle: idle,
    log,
  });
  closing.defer(() => deadMan.stop());
  if (own === null) deadMan.start();
  else own.check.onFirstPass = () => deadMan.start();
}
