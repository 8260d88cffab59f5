/** The story of several alerts in one message: a line for each, up to a readable number. */
import { isWorse, type Severity } from '@trustmonitor/alerting';
import { cut, isRecovery, markOf, type Fact, type Link, type Story } from '@trustmonitor/channels';
import type { GroupFields } from './group-words.ts';
import { MAX_TITLE } from './headline.ts';
import type { Draft } from './kind.ts';
import { isFlapping } from './kinds/flapping.ts';
import { isIncident } from './kinds/incident.ts';
import { isWarning } from './kinds/warning.ts';
import { nameRegions } from './regions.ts';
import { withoutSubject } from './runbooks.ts';
import { isKeyFact, RUNBOOK } from './story-facts.ts';
import { isPlaceFact } from './kinds/which-monitor.ts';

const MAX_LISTED = 20;
/** Up to so many alerts keep their details. More are counted, with a title each. */
const MAX_DETAILED = 5;
/** Longer links would crowd the lines out of a chat message. */
const MAX_LINK_CHARS = 200;
const TOOLS = ['Dashboard', 'Logs', 'Trace'];
/** Slack's line of links ends at 3,000 characters. */
const MAX_TOOL_CHARS = 2_200;

export interface Told {
  readonly message: { readonly type: string };
  readonly story: Story;
}

export function describeGroup(alerts: readonly Told[], summary: string): Draft {
  const ranked = rankNews(alerts);
  const news = ranked.map(({ story }) => story);
  const keys = alerts.flatMap(({ story }) => story.keys);
  const [first, ...others] = news;
  if (first === undefined) return { severity: 'info', alert: 'close', keys };
  if (others.length === 0) return { ...first, keys };
  const open = news.filter(({ alert }) => alert !== 'close');
  const whileOpen = open.every(({ alert }) => alert === 'acknowledge') ? 'acknowledge' : 'open';
  const isDetailed = news.length <= MAX_DETAILED;
  const aids = [
    ...first.links.filter(({ label }) => label === RUNBOOK),
    ...nameToolLinks(isDetailed ? news : [first]),
  ];
  const more = ` (${countByState(ranked)})`;
  return {
    title: describeSharedRegions(alerts) ?? cut(first.title, MAX_TITLE - more.length) + more,
    otherTitles: others.map(({ title }) => title),
    waitingTitles: ranked
      .slice(1)
      .filter((told) => rankState(told) === RANKS.open)
      .map(({ story }) => story.title),
    lead: isDetailed ? first.lead : summary,
    facts: [
      ...news
        .slice(0, MAX_LISTED)
        .map((one) => writeLine(one, isDetailed, isDetailed && one.lead !== first.lead)),
      ...(isDetailed ? listOtherRunbooks(first, others) : []),
    ],
    unnamed: Math.max(0, news.length - MAX_LISTED),
    links: [...new Set([...linkLists(news), ...aids])],
    severity: open.reduce<Severity>(
      (worst, { severity }) => (isWorse(severity, worst) ? severity : worst),
      'info',
    ),
    alert: open.length === 0 ? 'close' : whileOpen,
    isStillFailing: first.isStillFailing === true,
    isQuiet: alerts.every(({ story }) => story.isQuiet === true),
    keys,
    subject: 'alerts',
    since: first.since,
  };
}

const STATES = {
  open: ['other alert', 'other alerts'],
  warning: ['warning', 'warnings'],
  acknowledged: ['other acknowledged', 'others acknowledged'],
  ended: ['other ended', 'others ended'],
  recovered: ['other recovered', 'others recovered'],
} as const;

function readState({ message, story }: Told): keyof typeof STATES {
  if (story.alert === 'close') return isRecovery(story) ? 'recovered' : 'ended';
  if (story.alert === 'acknowledge' || 'acknowledged' in message) return 'acknowledged';
  return isWorse('error', story.severity) ? 'warning' : 'open';
}

/** The message of an incident group stands for its other members too. The first's title counts its own. */
function countMonitors({ message, story }: Told): number {
  const { others, end } = message as GroupFields;
  if (story.alert !== 'close') return 1 + (others?.down ?? 0);
  if (!isRecovery(story)) return 1;
  return (
    end?.monitors.find(({ how }) => how === 'recovered')?.count ?? 1 + (others?.recovered ?? 0)
  );
}

/** `+1 more, 2 others recovered`. Only those in the state of the first are "more". */
function countByState(news: readonly Told[]): string {
  const [first, ...others] = news.flatMap((told, place) =>
    Array.from({ length: place === 0 ? 1 : countMonitors(told) }, () => readState(told)),
  );
  const counts = [...new Set(others)].map((state) => {
    const { length } = others.filter((one) => one === state);
    return state === first ? `+${length} more` : `${length} ${STATES[state][length === 1 ? 0 : 1]}`;
  });
  return counts.join(', ');
}

/** `22 monitors fail from eu-west`, if that is all the news. */
function describeSharedRegions(alerts: readonly Told[]): string | undefined {
  const news = rankNews(alerts);
  const [from, ...others] = new Set(news.map((told) => nameRegions(listFailingRegions(told))));
  const monitors = new Set(news.map(({ story }) => story.subject)).size;
  if (!from || others.length > 0 || monitors < 2) return undefined;
  return cut(`${monitors} monitors fail from ${from}`, MAX_TITLE);
}

function listFailingRegions({ message, story }: Told): readonly string[] {
  if (story.alert !== 'open' || 'acknowledged' in message) return [];
  if (isIncident(message)) return message.verdict === 'partial' ? message.regionsDown : [];
  return isWarning(message) && message.kind === 'region' ? message.regions : [];
}

/** The last word on each subject: first what needs a response, worst first, and recoveries last. */
export function rankNews(alerts: readonly Told[]): Told[] {
  const latest = new Map<string, Told>();
  for (const told of alerts) {
    const { message, story } = told;
    const isState = isIncident(message) || isFlapping(message);
    const subject = isState ? `state/${story.subject}` : story.keys.join();
    if (!isOlderRecovery(told, latest.get(subject))) latest.set(subject, told);
  }
  return [...latest.values()].toSorted(
    (a, b) =>
      rankState(a) - rankState(b) ||
      Number(isWorse(b.story.severity, a.story.severity)) -
        Number(isWorse(a.story.severity, b.story.severity)),
  );
}

/** After quiet hours, the end of an earlier outage can follow the news of the present one. */
function isOlderRecovery({ message }: Told, before: Told | undefined): boolean {
  if (before === undefined || isRecovery(before.story)) return false;
  if (!isIncident(message) || message.type !== 'incident.resolved') return false;
  if (isIncident(before.message)) return before.message.incident !== message.incident;
  return isFlapping(before.message) && before.message.openIncident !== message.incident;
}

const RANKS = { open: 0, warning: 0, acknowledged: 1, ended: 1, recovered: 2 };
const rankState = (told: Told): number => RANKS[readState(told)];

function writeLine(story: Story, withPlace: boolean, withLead: boolean): Fact {
  const { title, lead, facts, links, restated = [] } = story;
  const kept = facts
    .filter(
      (one) =>
        restated.includes(one) ||
        isKeyFact(one) ||
        (withPlace && (isPlaceFact(one) || one.label === 'Users')),
    )
    .map((one) => `${one.label}: ${one.value}`);
  const value = [title, ...kept, ...(withLead && lead !== '' ? [lead] : [])].join('. ');
  const line = { label: markOf(story), value };
  const [link] = links;
  return link === undefined || link.url.length > MAX_LINK_CHARS ? line : { ...line, link };
}

/** The links of each alert under its subject's name, as far as they fit. The first alert's always do. */
function nameToolLinks(stories: readonly Story[]): Link[] {
  const named = new Map<string, Link>();
  const isShared = (url: string): boolean =>
    stories.length > 1 && stories.every(({ links }) => links.some((one) => one.url === url));
  let chars = 0;
  for (const { links, subject } of stories) {
    // Channels do not escape a link's label.
    const name = subject.replaceAll(/[^\w.:-]/g, ' ');
    const own = links
      .filter(({ label, url }) => TOOLS.includes(label) && !named.has(url))
      .map(({ label, url }) => ({ label: isShared(url) ? label : `${label} of ${name}`, url }));
    chars += own.reduce((sum, { label, url }) => sum + label.length + url.length, 0);
    if (named.size > 0 && chars > MAX_TOOL_CHARS) break;
    for (const link of own) named.set(link.url, link);
  }
  return [...named.values()];
}

/** A line for each further runbook that an alert in need of a response has. */
function listOtherRunbooks(first: Story, others: readonly Story[]): Fact[] {
  const findUrl = ({ links }: Story) => {
    const url = links.find(({ label }) => label === RUNBOOK)?.url;
    return url && withoutSubject(url);
  };
  const subjects = new Map<string, Set<string>>();
  for (const story of others.filter((one) => !isRecovery(one))) {
    const url = findUrl(story);
    if (url === undefined || url === findUrl(first) || url.length > MAX_LINK_CHARS) continue;
    subjects.set(url, (subjects.get(url) ?? new Set<string>()).add(story.subject));
  }
  return [...subjects].map(([url, names]) => ({
    label: RUNBOOK,
    value: `for ${[...names].join(', ')}`,
    link: { label: 'Open', url },
  }));
}

/** Links to the list of incidents or of warnings, or else to the first alert. */
function linkLists(stories: readonly Story[]): Link[] {
  const pages = stories.flatMap(({ links }) => links.slice(0, 1));
  const parents = pages.map(({ url }) => url.replace(/\/[^/]*$/, ''));
  const lists = ['Incidents', 'Warnings'].flatMap((label) => {
    const url = parents.find((one) => one.endsWith(`/${label.toLowerCase()}`));
    return url === undefined ? [] : { label, url };
  });
  return lists.length === 0 ? pages.slice(0, 1) : lists;
}
