/** Microsoft Teams: an Adaptive Card, sent to a workflow webhook. */
import type { Deliver } from '../channel.ts';
import { factsWithin, introduce, isRecovery, markOf, type Link, type Story } from '../story.ts';
import { post } from '../post.ts';
import { cut, oneLine, plainUrl } from '../text.ts';

/** A card has 28 KB at most. */
const MAX = { title: 600, value: 500, facts: 12, actions: 6 };

export const deliverTeams: Deliver<'teams'> = async (channel, { story }, attempt) =>
  post({ url: channel.url, body: payloadOf(story) }, attempt);

function payloadOf(story: Story): object {
  const colour = { critical: 'attention', error: 'warning', warning: 'warning', info: 'accent' };
  const title = {
    ...run(`${markOf(story)} ${cut(oneLine(story.title), MAX.title)}`),
    weight: 'bolder',
    size: 'medium',
    color: isRecovery(story) ? 'good' : colour[story.severity],
  };
  const facts = factsWithin(story, MAX.facts).map(({ label, value, link }) =>
    line(
      { ...run(`${introduce(label)} `), weight: 'bolder' },
      run(cut(oneLine(value), MAX.value) || '-'),
      ...linkRuns(link),
    ),
  );
  const lead = story.lead === '' ? [] : [line(run(cut(oneLine(story.lead), MAX.value)))];
  return {
    type: 'message',
    attachments: [
      {
        contentType: 'application/vnd.microsoft.card.adaptive',
        contentUrl: null,
        content: {
          $schema: 'http://adaptivecards.io/schemas/adaptive-card.json',
          type: 'AdaptiveCard',
          version: '1.4',
          msteams: { width: 'Full' },
          body: [line(title), ...lead, ...facts],
          actions: story.links.slice(0, MAX.actions).map(({ label, url }) => {
            return { type: 'Action.OpenUrl', title: label, url: plainUrl(url) };
          }),
        },
      },
    ],
  };
}

/** Text blocks interpret Markdown; the runs of a rich text block do not. */
function line(...inlines: object[]): object {
  return { type: 'RichTextBlock', inlines };
}

function linkRuns(link: Link | undefined): object[] {
  if (link === undefined) return [];
  const selectAction = { type: 'Action.OpenUrl', url: plainUrl(link.url) };
  return [run(' '), { ...run(link.label), selectAction }];
}

function run(text: string) {
  return { type: 'TextRun', text };
}
