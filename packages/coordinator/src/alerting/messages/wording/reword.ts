/**
 * Puts an operator's wording into a message's stories. The result is plain text, which the senders escape as any other.
 *
 * A template is taken to be written for an outage. So it words another message only if it tells that apart:
 * `Outage: {{ monitor.name }}` must not announce a recovery, nor `Fixed: {{ monitor.name }}` the end of a warning.
 */
import {
  cut,
  errorText,
  listAllFacts,
  parseLiquid,
  type Story,
  type Template,
} from '@trustmonitor/channels';
import { cleanText, type Wording } from '@trustmonitor/protocol';
import { MAX_TITLE } from '../headline.ts';
import type { Acknowledgement } from '../kind.ts';
import { isIncident } from '../kinds/incident.ts';
import type { LocalTime } from '../local-time.ts';
import { describeAck, fact } from '../story-facts.ts';
import { buildStories, buildStory, type Message, type Reword } from '../story.ts';
import { isKept, listVariables, type Variables } from './variables.ts';

/** For each rendering, except the time, which all alerts of a message share. */
export const LIMITS = { steps: 1_000, memory: 100_000, timeMs: 1_000 };
/** Fits the smallest message that has a text, which is Pushover's. */
const MAX_TEXT = { chars: 1_000, lines: 30 };
const FAILED = 'Custom wording failed';

/** Liquid's own words for its limit on memory mean nothing to the author of a template. */
export const explainFailure = (error: unknown): string =>
  errorText(error).replace(
    'memory alloc limit exceeded',
    'the template builds too much text: shorten its loops and values',
  );

export interface Stories {
  readonly story: Story;
  readonly stories: readonly Story[];
}

/** If the wording fails for any alert, the whole message has the standard text, and says so. */
export function tellInWording(message: Message, time: LocalTime, wording: Wording = {}): Stories {
  const tell = (reword?: Reword): Stories => ({
    story: buildStory(message, time, reword),
    stories: buildStories(message, time, reword),
  });
  if (wording.title === undefined && wording.text === undefined) return tell();
  try {
    return tell(prepareWording(wording, time));
  } catch (error) {
    const { story, stories } = tell();
    const note = (one: Story): Story => noteFailure(one, explainFailure(error));
    return { story: note(story), stories: stories.map(note) };
  }
}

/** An SMS and a call have only titles. */
const noteFailure = (story: Story, why: string): Story => ({
  ...story,
  facts: [fact(FAILED, `this is the standard text (${cut(why, 150)})`), ...story.facts],
  otherTitles: [FAILED, ...(story.otherTitles ?? [])],
  waitingTitles: [FAILED, ...(story.waitingTitles ?? [])],
});

function prepareWording({ title = '', text = '' }: Wording, time: LocalTime): Reword {
  const endMs = performance.now() + LIMITS.timeMs;
  const render = (template: Template, values: Variables): string =>
    template.render(values, { ...LIMITS, timeMs: endMs - performance.now() }, time.zone).trim();
  /** Empty if it would read like one of the others. */
  const renderApart = (template: Template, values: Variables, others: readonly Variables[]) => {
    const words = render(template, values);
    return others.some((other) => render(template, other) === words) ? '' : words;
  };
  const templates = { title: parseLiquid(title), text: parseLiquid(text) };
  return (story, message) => {
    const values = listVariables(story, message, time);
    const others = listConfusable(values);
    const ownTitle = cleanText(renderApart(templates.title, values, others));
    const hasTitle = ownTitle !== '' && ownTitle !== values.title;
    // An own title has said which message this is.
    const ownText = renderApart(templates.text, values, hasTitle ? [] : others);
    return {
      ...story,
      ...(hasTitle && { title: endTitle(ownTitle, story, message) }),
      ...(ownText !== values.text && replaceText(story, ownText)),
    };
  };
}

/** The same values in the messages that this one must not read like. None for an outage that is firing. */
function listConfusable(values: Variables): Variables[] {
  const { kind, status } = values;
  if (kind === 'outage' && status === 'firing') return [];
  const others = [
    { kind: 'outage', status: 'firing' },
    { kind: 'outage', status: 'resolved' },
    { kind: 'outage', status },
    { kind, status: 'firing' },
  ] as const;
  const severity = kind === 'outage' ? values.severity : 'critical';
  return others
    .filter((other) => other.kind !== kind || other.status !== status)
    .map((other) => ({
      ...values,
      ...other,
      ...(other.kind !== kind && { severity }),
      title: `Not ${values.title}`,
      text: `Not ${values.text}`,
    }));
}

/** Adds how many monitors it speaks for and who has acknowledged, unless it says so. An SMS has nothing else. */
function endTitle(title: string, standard: Story, message: Parameters<Reword>[1]): string {
  const { acknowledged } = message as { acknowledged?: Acknowledgement };
  const isOver = standard.alert === 'close';
  const others = isIncident(message) ? message.others : undefined;
  const count = (isOver ? others?.recovered : others?.down) ?? 0;
  const more = count === 0 || title.includes(standard.title) ? '' : ` (+${count} more)`;
  const isTaken = standard.alert === 'acknowledge' || (!isOver && acknowledged !== undefined);
  const by = isTaken ? describeAck(acknowledged) : '';
  const whole = cut(title, MAX_TITLE - more.length) + more;
  if (whole.includes(by)) return whole;
  const end = `${more}, ${by}`;
  return cut(title, MAX_TITLE - end.length) + end;
}

/** Receivers that programs read keep all facts. */
function replaceText(story: Story, words: string): Partial<Story> {
  const lines = cleanText(words, 'lines').split('\n');
  const shown = lines.length > MAX_TEXT.lines ? [...lines.slice(0, MAX_TEXT.lines), '…'] : lines;
  const ownText = cut(shown.join('\n'), MAX_TEXT.chars);
  if (ownText === '') return {};
  const facts = story.facts.filter(isKept);
  return { ownText, lead: cleanText(ownText), facts, unnamed: 0, fields: listAllFacts(story) };
}
