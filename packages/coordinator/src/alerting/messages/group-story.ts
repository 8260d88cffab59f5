/** The story of several alerts in one message: a line for each, up to a readable number. */
import { isWorse, type Severity } from '@trustmonitor/alerting';
import { cut, markOf, type Fact, type Link, type Story } from '@trustmonitor/channels';
import { MAX_TITLE } from './headline.ts';
import type { Draft } from './kind.ts';

const MAX_LISTED = 20;
/** Longer links would crowd the lines out of a chat message. */
const MAX_LINK_CHARS = 200;

export function describeGroup(stories: readonly Story[]): Draft {
  // An alert that began and ended within the message is over.
  const latest = [...new Map(stories.map((story) => [story.keys.join(), story])).values()];
  const open = latest.filter(({ alert }) => alert !== 'close');
  return {
    facts: stories.slice(0, MAX_LISTED).map(writeLine),
    unnamed: Math.max(0, stories.length - MAX_LISTED),
    links: linkLists(stories),
    severity: open.reduce<Severity>(
      (worst, { severity }) => (isWorse(severity, worst) ? severity : worst),
      'info',
    ),
    alert: open.length === 0 ? 'close' : 'open',
    isQuiet: stories.every(({ isQuiet }) => isQuiet === true),
    keys: stories.flatMap(({ keys }) => keys),
    subject: 'alerts',
    ...(stories[0] && { since: stories[0].since }),
    ...writeTitle(latest),
  };
}

/** The worst news leads, but never an acknowledgement over an alert that still needs one. */
function writeTitle(stories: readonly Story[]): { title?: string } {
  const open = stories.filter(({ alert }) => alert !== 'close');
  const unanswered = open.filter(({ alert }) => alert !== 'acknowledge');
  const first = findWorst(unanswered) ?? findWorst(open) ?? stories.at(-1);
  if (first === undefined) return {};
  const more = stories.length === 1 ? '' : ` (+${stories.length - 1} more)`;
  return { title: cut(first.title, MAX_TITLE - more.length) + more };
}

function findWorst(stories: readonly Story[]): Story | undefined {
  return stories.find((one) => !stories.some(({ severity }) => isWorse(severity, one.severity)));
}

function writeLine(story: Story): Fact {
  const line = { label: markOf(story), value: story.title };
  const [link] = story.links;
  return link === undefined || link.url.length > MAX_LINK_CHARS ? line : { ...line, link };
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
