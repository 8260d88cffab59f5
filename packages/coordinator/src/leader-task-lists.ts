/** The background work that runs on one coordinator at a time. */
import type { AgentRoster } from './core/agents/roster.ts';
import type { CoordinatorConfig } from './config.ts';
import type { LeaderTask } from './platform/leases/leader-tasks.ts';
import type { MailQueue } from './recipients/channels/mail/queue.ts';
import { assignEarlierWrites } from './platform/clients/index.ts';
import { backgroundJob } from './platform/runtime/background-job.ts';
import { DigestSender } from './publishing/digest/sender.ts';
import { PageUpdates } from './publishing/status-pages/subscribers/page-updates.ts';
import { ChannelsFile } from './notifying/self-monitoring/notices/channels-file.ts';
import { NoticeWatch, type NoticeWatchDeps } from './notifying/self-monitoring/notices/watch.ts';
import { IncidentRepair } from './notifying/repair/repair.ts';
import { SloWatch } from './alerting/slo/watch.ts';
import { TrafficRoller } from './alerting/traffic/roller.ts';
import { TrafficWatch } from './alerting/traffic/watch.ts';
import { DomainWatch } from './alerting/domain-expiry/watch.ts';
import { SourceWatch } from './alerting/sources/watch.ts';
import { UnknownWarnings } from './notifying/self-monitoring/notices/unknown-warnings.ts';
import { WarningReview } from './alerting/warnings/review.ts';
import { TailSender } from './history/evidence/gap/tail-sender.ts';
import { Releaser } from './history/evidence/pending/releaser.ts';
import { standIn } from './history/evidence/log/tiebreak.ts';
import { Checkpointer } from './history/evidence/log/checkpointer.ts';
import { MonthlyReporter } from './publishing/sla/reporter.ts';
import { Registrar } from './history/evidence/rules/registrar.ts';
import { Timestamper } from './history/evidence/timestamps/timestamper.ts';
import { CalendarReader } from './recipients/on-call/calendar-reader.ts';
import { GrantChecker } from './manage/sign-in/oidc/grants.ts';
import { ShiftAnnouncer } from './notifying/delivery/shift-announcer.ts';
import { CohortSettler } from './core/loop/cohort-settler.ts';
import { MaintenancePlanner } from './history/maintenance/planner.ts';
import { PartitionManager } from './history/retention/partition-manager.ts';
import { TimelineSummer } from './history/timeline/totals.ts';
import type { Common } from './common.ts';
import { EvidenceChecker } from './publishing/reports/evidence-checker.ts';

const ASSIGNING = {
  name: 'assign-clients',
  failure: 'cannot work out the clients of what the previous release wrote; retrying',
  everyMs: 10_000,
};

interface HistoryDeps {
  readonly roster: AgentRoster;
  readonly lagMs: () => number;
  readonly checksItself: boolean;
  readonly mail: MailQueue;
}

export function historyTasks(
  common: Common,
  config: CoordinatorConfig,
  { roster, lagMs, checksItself, mail }: HistoryDeps,
): LeaderTask[] {
  const { database, keyRings, reportKey, network, apiUrl } = common;
  const { retention, isLogged, time, calm, clock, settled, log } = common;
  return [
    new PartitionManager({ database, retention, clock, settled, log }),
    new TimelineSummer({ database, lagMs, clock, log }),
    new CohortSettler({ database, clock, log }),
    new TrafficRoller({ database, calm, clock, log }),
    ...logTasks(common, config, roster),
    ...(checksItself ? [new EvidenceChecker({ database, keyRings, clock, log })] : []),
    new Releaser({ database, keyRings, reportKey, isLogged, time, clock, log }),
    new MonthlyReporter({
      database,
      keyRings,
      reportKey,
      mail,
      network,
      apiUrl,
      retention,
      isLogged,
      clock,
      settled,
      log,
    }),
    backgroundJob(log, ASSIGNING, () => assignEarlierWrites(database)),
    new MaintenancePlanner({ database, keyRings, reportKey, network, isLogged, clock, log }),
  ];
}

function logTasks(
  {
    database,
    bus,
    transparency,
    keyRings,
    reportKey,
    secretBox,
    enrolment,
    calm,
    clock,
    log,
  }: Common,
  config: CoordinatorConfig,
  roster: AgentRoster,
): LeaderTask[] {
  if (transparency === null) return [];
  const { witnessUrls, timestampUrls } = config;
  const tail = new TailSender({
    database,
    bus,
    roster,
    keyRings,
    secretBox,
    enrolment,
    clock,
    log,
  });
  return [
    new Checkpointer({
      database,
      bus,
      transparency,
      witnessUrls,
      tail,
      standIn: (note, set) => standIn(note, set, { keyRings, settings: config, clock }),
      calm,
      clock,
      log,
    }),
    new Registrar({ database, keyRings, reportKey, calm, clock, log }),
    ...timestampUrls.map((url, i) => new Timestamper(url, { database, calm, clock, log }, i + 1)),
  ];
}

/** Leader tasks that send notifications beside the router's. */
export function notifyingTasks(
  { database, pool, bus, keyRings, secretBox, expiries, me, apiUrl, calm, clock, log }: Common,
  {
    subscriberNetworks,
    timestampUrls,
    rdapBootstrapUrl,
    channelsFile: path,
    oidc,
  }: CoordinatorConfig,
  {
    direct,
    onQueued,
    clocks,
    own,
    chats,
    roster,
  }: Required<Pick<NoticeWatchDeps, 'direct' | 'onQueued' | 'clocks' | 'own' | 'chats' | 'roster'>>,
  mail: MailQueue,
): LeaderTask[] {
  return [
    new NoticeWatch({
      database,
      findCongestion: () => pool.findCongestion('background'),
      bus,
      keyRings,
      secretBox,
      expiries,
      clocks,
      roster,
      own,
      chats,
      direct,
      onQueued,
      timestampUrls,
      channelsFile: path ? new ChannelsFile(path, log) : null,
      name: me.name,
      apiUrl,
      calm,
      clock,
      log,
    }),
    new IncidentRepair({ database, apiUrl, onQueued, clock, log }),
    new SloWatch({ database, apiUrl, calm, clock, log }),
    ...(oidc === null ? [] : [new GrantChecker({ database, secretBox, oidc, clock, log })]),
    new CalendarReader({ database, clock, log }),
    new ShiftAnnouncer({ database, apiUrl, clock, log }),
    new TrafficWatch({ database, apiUrl, clock, log }),
    new SourceWatch({ database, apiUrl, clock, log }),
    new WarningReview({ database, apiUrl, clock, log }),
    new UnknownWarnings({ database, apiUrl, clock, log }),
    new DomainWatch({ database, rdapBootstrapUrl, apiUrl, clock, log }),
    new PageUpdates({
      database,
      secretBox,
      mail,
      subscriberNetworks,
      publicUrl: apiUrl,
      clock,
      log,
    }),
    new DigestSender({ database, mail, publicUrl: apiUrl, clock, log }),
  ];
}
