/** The judge of nights refuses each of these faults, planted in the router's source. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { playNight, type Name } from './holds/nights.ts';
import { plant } from './holds/plant.ts';
import type { Router } from './holds/world.ts';

const SOURCE = join(import.meta.dirname, '../../packages/alerting/src');

type Fault = [what: string, file: string, from: string, to: string, night: Name, breach: string];

// prettier-ignore
const FAULTS: Fault[] = [
  ['every step is paged at once', 'routing/holds/suppression.ts', 'return atMs >= untilMs', 'return atMs >= untilMs - receiver.afterMs', 'nobody answers', 'woken early'],
  ['no reminder is sent', 'routing/escalation/clock.ts', 'lastNotifiedAtMs === null ||', 'lastNotifiedAtMs !== null ||', 'nobody answers', 'not reminded'],
  ['each reminder comes a minute early', 'routing/escalation/clock.ts', 'lastNotifiedAtMs + remindEveryMs;', 'lastNotifiedAtMs + remindEveryMs - 60_000;', 'nobody answers for hours, and messages wait', 'woken too often'],
  ['a page waits 100 s for its dependency', 'routing/holds/dependencies.ts', 'UNHEARD_WAIT_MS = 10_000', 'UNHEARD_WAIT_MS = 100_000', 'a dependency that works', 'woken late'],
  ['a silence never expires', 'routing/holds/suppression.ts', '&& atMs < untilMs)', '&& fromMs < untilMs)', 'a silence expires', 'a time that is over'],
  ['a dependency that wakes nobody holds the page', 'routing/holds/inhibition.ts', "as === 'peer' || wakesInPlace(", "as !== 'next loss' || wakesInPlace(", 'a dependency that wakes nobody', 'nobody woken'],
  ['a group recovers with its first member', 'routing/holds/group-end.ts', 'if (open.length === 0)', 'if (open.length >= 0)', 'a host recovers site by site', 'ended twice'],
  ['a route does not inherit the time zone', 'routing/receivers/route-hours.ts', 'listTimed(one, timezone)', 'listTimed(one)', 'what was acknowledged by day grows at night', 'woken by day'],
  ['hours across midnight never apply', 'rota/hours.ts', 'endMs <= beginMs ? DAY_MS', 'endMs === beginMs ? DAY_MS', 'hours that began before midnight', 'woken by day'],
  ['the pager of the night misses an acknowledgement by day', 'routing/notifications/decide.ts', 'if (!receiver.isOffHours ||', 'if (receiver.isOffHours ||', 'an outage of the night is acknowledged by day', 'not stopped'],
  ['an acknowledgement that ended by day pages nobody', 'routing/escalation/clock.ts', 'return wasAckNotified(receiver) ||', 'return', 'an acknowledgement ends by day', 'woken late'],
  ['a dependency holds a client’s message', 'routing/holds/stages.ts', 'inhibition, sparesResponders: true }', 'inhibition }', 'a client’s site needs the operator’s database', 'not told'],
  ['a client reads who acknowledged', 'routing/notifications/send.ts', 'if (isLimited(channel, config)) return items;', '', 'a client’s outage is acknowledged, and changes', 'paged'],
  ['a client is told of planned downtime', 'routing/holds/stages.ts', 'suppressInMaintenance }', 'suppressInMaintenance, sparesResponders: true }', 'a client’s site is in maintenance, and its budget burns', 'not quiet'],
  ['a client gets warnings', 'routing/receivers/listeners.ts', "!(isOutage(facts) || facts.kind === 'flapping')", "facts.kind === 'notice'", 'a client’s site is in maintenance, and its budget burns', 'warned'],
  ['an acknowledgement never expires', 'routing/escalation/acknowledgement.ts', 'return atMs < (ackEndsAt', 'return alert.over === null || atMs < (ackEndsAt', 'an acknowledgement ends', 'a time that is over'],
  ['the second person is not paged after an acknowledgement', 'routing/escalation/clock.ts', 'isFiring(one) ? withNextPage', 'isFiring(one) && listPages(one)[0]?.stepMs === 0 ? withNextPage', 'the acknowledgement of the second person ends', 'escalated late'],
  ['one team answers for another', 'routing/grouping/group-acks.ts', '|| nameTeams(peer) !== nameTeams(alert)', '', 'another team follows the one that has answered', 'not escalated'],
  ['an outage that gets worse stays acknowledged', 'routing/receivers/reroute.ts', 'isWorse(facts.severity, acknowledgedSeverity)', 'isWorse(acknowledgedSeverity, facts.severity)', 'an acknowledged outage gets worse', 'woken late'],
  ['a page that quiet hours have held is forgotten', 'routing/escalation/clock.ts', 'nextPageAtMs <= atMs) return nextPageAtMs;', 'nextPageAtMs <= atMs) return undefined;', 'an acknowledgement ends in quiet hours', 'woken late'],
  ['the clock runs on in a silence', 'routing/holds/pause.ts', 'if (acknowledged !== null) return running;', 'return running;', 'a silence expires', 'woken early'],
  ['each silence starts the step again', 'routing/escalation/clock.ts', 'repeatsStep && turnMs > repeatedStepMs', 'repeatsStep', 'a deploy every other minute', 'not escalated'],
  ['flapping has no steps', 'routing/receivers/find-receivers.ts', 'routed.map(asEpisode)', 'asImmediate(routed)', 'a crash loop', 'not escalated'],
  ['each outage of an episode needs an answer', 'routing/turn/episode.ts', 'return { ...outage, acknowledged };', 'return outage;', 'a crash loop is acknowledged once', 'woken again'],
  ['a composite takes its members’ steps away', 'routing/receivers/find-receivers.ts', '...listStepsOfSpares(facts, config),', '', 'a composite without an escalation', 'not escalated'],
  ['a composite takes a member out of another’s group', 'routing/grouping/incident-groups.ts', 'isOpen(one) && !keys.has(one.facts.key)', 'false', 'the first of two composites that share a member is acknowledged', 'acknowledgement left out: chat for shared'],
  ['a page is sent after the recovery', 'routing/notifications/withdraw.ts', 'if (over !== null ||', 'if (', 'an outage ends while its page waits', 'woken for what is over'],
  ['a group’s page ends with its first member', 'routing/notifications/withdraw.ts', 'if (heir !== undefined) passOn(turn, heir, page, standsFor);', '', 'one of two outages ends while their page waits', 'woken late'],
  ['deploys count towards flapping', 'routing/turn/flapping-alerts.ts', 'isAnnounced ? {', 'false ? {', 'an outage after three deploys', 'not flapping'],
  ['nobody hears that an acknowledged outage has grown', 'routing/holds/suppression.ts', 'joined?.openedAtMs ?? Infinity', 'Infinity', 'what was acknowledged by day grows at night', 'growth not told'],
  ['a silence holds a recovery', 'routing/holds/stages.ts', 'alert.over === null ? suppressAlert(alert, context) : null', 'suppressAlert(alert, context)', 'an outage ends in its silence', 'late end'],
  ['one silenced monitor holds an alert of several', 'routing/holds/stages.ts', 'each.includes(null)', 'each.every((one) => one === null)', 'one monitor of a budget is silenced', 'nobody woken'],
  ['an unknown dependency covers a new outage', 'routing/grouping/observed.ts', 'sight.atMs) return false;', 'sight.atMs) return true;', 'a dependency is out of sight', 'nobody woken'],
  ['a dependency whose pager fails still covers', 'routing/holds/inhibition.ts', 'if (config.failingChannels?.includes(channel) === true) return false;', '', 'the pager of a dependency fails', 'nobody woken'],
  ['a dependency that fails in one region covers an outage in two', 'routing/holds/causes.ts', 'regions.every((region)', 'regions.some((region)', 'a dependency fails in fewer regions', 'nobody woken'],
  ['a member with its own alerts only warns', 'routing/holds/spares.ts', 'own !== null ||', '', 'a member has its own alerts', 'woken late'],
  ['an episode’s acknowledgement covers a worse outage', 'routing/turn/episode.ts', 'isWorse(outage.facts.severity, acknowledged.severity)', 'isWorse(acknowledged.severity, outage.facts.severity)', 'an acknowledged crash loop gets worse', 'not escalated'],
  ['an outage that lasts calls again', 'routing/turn/episode.ts', '!isAnswered && config.channels.get(channel)?.isCall !== true', '!isAnswered', 'a crash loop ends with an outage that lasts', 'woken too often: ada-call'],
  ['quiet hours hold an outage of their `minSeverity`', 'routing/holds/suppression.ts', '!isWorse(minSeverity, severity)', 'isWorse(severity, minSeverity)', 'quiet hours let a critical outage pass', 'woken late'],
  ['`continue` is ignored', 'routing/receivers/match-routes.ts', 'if (child.continue !== true) break;', 'break;', 'nobody answers', 'woken late'],
  ['a pager keeps the alert about flapping open', 'routing/notifications/enqueue.ts', "kind === 'incident' && perGroup === undefined", 'false', 'a crash loop ends with an outage that lasts', 'left open'],
  ['a pager gets each member of a group', 'routing/holds/deduplicate.ts', '!getsGroupAsOne(receiver, context.config)', 'isPager(receiver, context.config)', 'a host recovers site by site', 'woken too often: pager'],
  ['a pager hears of no member that joins', 'routing/notifications/group-news.ts', 'atPager || (perGroup && !isCall)', 'perGroup && !isCall', 'three follow the one that nobody answers', 'not at the pager'],
  ['a pager’s incident is passed on without its key', 'routing/notifications/pager-keys.ts', 'knownAs: receiver.knownAs ?? alert.facts.sentAs ?? alert.facts.key', 'knownAs: undefined', 'the first site of a host recovers, and the rest are acknowledged', 'no end: pager'],
];

const ENTRY = {
  contents: `export { route, splitOff } from './routing/index.ts'; export { applyHours } from './index.ts';`,
  resolveDir: SOURCE,
};

test.for(FAULTS)('%s', async ([, file, from, to, night, breach]) => {
  const broken = await plant<Router>(ENTRY, { path: join(SOURCE, file), from, to });
  expect(() => {
    const breaches = playNight(night, broken);
    if (breaches.length > 0) throw new Error(breaches.join());
  }).toThrow(breach);
});
