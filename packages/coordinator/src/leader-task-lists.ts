/** The background work that runs on one coordinator at a time. */
import type { AgentRoster } from './core/agents/roster.ts';
import type { CoordinatorConfig } from './config.ts';
import type { LeaderTask } from './platform/leases/leader-tasks.ts';
import { DigestSender } from './publishing/digest/sender.ts';
import { PageUpdates } from './publishing/status-pages/subscribers/page-updates.ts';
import { ChannelsFile } from './alerting/self-monitoring/notices/channels-file.ts';
import { NoticeWatch, type NoticeWatchDeps } from './alerting/self-monitoring/notices/watch.ts';
import { SloWatch } from './alerting/slo/watch.ts';
import { TrafficRoller } from './alerting/traffic/roller.ts';
import { TrafficWatch } from './alerting/traffic/watch.ts';
import { DomainWatch } from './alerting/domain-expiry/watch.ts';
import { SourceWatch } from './alerting/sources/watch.ts';
import { UnknownWarnings } from './alerting/self-monitoring/notices/unknown-warnings.ts';
import { WarningReview } from './alerting/warnings/review.ts';
import { TailSender } from './history/evidence/gap/tail-sender.ts';
import { Releaser } from './history/evidence/held/releaser.ts';
import { Checkpointer } from './history/evidence/log/checkpointer.ts';
import { MonthlyReporter } from './publishing/sla/reporter.ts';
import { Registrar } from './history/evidence/rules/registrar.ts';
import { Timestamper } from './history/evidence/timestamps/timestamper.ts';
import { CalendarReader } from './alerting/on-call/calendar-reader.ts';
import { ShiftAnnouncer } from './alerting/delivery/shift-announcer.ts';
import type { Common } from './common.ts';

export function historyTasks(
  common: Common & { roster: AgentRoster },
  config: CoordinatorConfig,
): LeaderTask[] {
  return [
    new TrafficRoller(common),
    ...logTasks(common, config),
    new Releaser(common),
    new MonthlyReporter(common),
  ];
}

function logTasks(
  common: Common & { roster: AgentRoster },
  { witnessUrls, timestampUrls }: CoordinatorConfig,
): LeaderTask[] {
  const { transparency } = common;
  if (transparency === null) return [];
  return [
    new Checkpointer({ ...common, transparency, witnessUrls, tail: new TailSender(common) }),
    new Registrar(common),
    ...timestampUrls.map((url, i) => new Timestamper(url, common, i + 1)),
  ];
}

/** Leader tasks that send notifications other than those of incidents. */
export function notifyingTasks(
  deps: Common & NoticeWatchDeps,
  { subscriberNetworks, timestampUrls, rdapBootstrapUrl, channelsFile: path }: CoordinatorConfig,
): LeaderTask[] {
  const sending = { ...deps, subscriberNetworks, publicUrl: deps.apiUrl };
  const senders = [new PageUpdates(sending), new DigestSender(sending)];
  const channelsFile = path ? new ChannelsFile(path, deps.log) : null;
  return [
    new NoticeWatch({ ...deps, timestampUrls, channelsFile }),
    new SloWatch(deps),
    new CalendarReader(deps),
    new ShiftAnnouncer(deps),
    new TrafficWatch(deps),
    new SourceWatch(deps),
    new WarningReview(deps),
    new UnknownWarnings(deps),
    new DomainWatch({ ...deps, rdapBootstrapUrl }),
    ...senders,
  ];
}
