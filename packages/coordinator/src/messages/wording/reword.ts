/** Puts an operator's wording into a message's stories. The result is plain text, which the senders escape as any other. */
import {
  cut,
  errorText,
  listAllFacts,
  parseLiquid,
  type Fact,
  type Story,
} from '@trustmonitor/channels';
import { cleanText, listTemplates, type Wording, type WordingField } from '@trustmonitor/protocol';
import { MAX_TITLE } from '../headline.ts';
import type { Acknowledgement } from '../kind.ts';
import type { GroupFields } from '../group-words.ts';
import type { LocalTime } from '../local-time.ts';
import { describeAck, fact } from '../story-facts.ts';
import {
  buildStories,
  buildStory,
  type Message,
  type Reword,
  type SingleMessage,
} from '../story.ts';
import { listEssentials } from './essentials.ts';
import { findScope } from './scope.ts';
import { classify, findUnrecorded, isKept, listVariables, withLabels } from './variables.ts';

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

interface Receiver {
  /** It gets only titles, as an SMS or a call does. */
  readonly isPhone?: boolean;
}

/** If the wording fails for any alert, the whole message has the standard text, and says so. */
export function tellInWording(
  message: Message,
  time: LocalTime,
  wording: Wording = {},
  receiver: Receiver = {},
): Stories {
  const tell = (reword?: Reword): Stories => ({
    story: buildStory(message, time, reword),
    stories: buildStories(message, time, reword),
  });
  if (listTemplates(wording).length === 0) return tell();
  try {
    return tell(prepareWording(wording, time, receiver));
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

function prepareWording(wording: Wording, time: LocalTime, { isPhone }: Receiver): Reword {
  const endMs = performance.now() + LIMITS.timeMs;
  const templates = listTemplates(wording).map((one) => ({
    ...one,
    parsed: parseLiquid(one.source),
    scope: one.message ? null : findScope(one.source, one.field),
  }));
  return (story, message) => {
    const values = listVariables(story, message, time);
    const meant = classify(values);
    // Those of a message come last, and so win over those at the top.
    const fitting = templates.filter(({ scope, ...one }) =>
      scope
        ? scope.kinds.includes(values.kind) && scope.statuses.includes(values.status)
        : one.message === meant,
    );
    const pick = (field: WordingField) => fitting.findLast((one) => one.field === field);
    /** Empty if the standard words stay. */
    const render = (field: WordingField): string => {
      const template = pick(field)?.parsed;
      if (template === undefined) return '';
      const limits = { ...LIMITS, timeMs: endMs - performance.now() };
      const words = template.render(withLabels(values, template), limits, time.zone).trim();
      return words === values[field] ? '' : words;
    };
    const [title, text] = [cleanText(render('title')), isPhone ? '' : render('text')];
    if (title === '' && text === '') return story;
    const worded = {
      ...story,
      ...(title !== '' && { title: endTitle(title, story, message) }),
      ...replaceText(story, text, pick('text')?.message !== undefined),
    };
    const hasLead = isPhone === true || cleanText(worded.lead).includes(cleanText(story.lead));
    if (hasLead && worded.title.includes(story.title)) return worded;
    const lacking = listLacking(worded, listEssentials(story, message, values, time), isPhone);
    return isPhone ? addToTitle(worded, lacking) : addToFacts(worded, lacking);
  };
}

/** Adds how many monitors it speaks for and who has acknowledged, unless it says so. An SMS has nothing else. */
function endTitle(title: string, standard: Story, message: SingleMessage): string {
  const { acknowledged, others } = message as GroupFields & { acknowledged?: Acknowledgement };
  const isOver = standard.alert === 'close';
  const count = findUnrecorded(message)?.others ?? (isOver ? others?.recovered : others?.down) ?? 0;
  const more =
    count === 0 || cut(title, MAX_TITLE).includes(standard.title) ? '' : ` (+${count} more)`;
  const isTaken = standard.alert === 'acknowledge' || (!isOver && acknowledged !== undefined);
  const by = isTaken ? describeAck(acknowledged) : '';
  const whole = cut(title, MAX_TITLE - more.length) + more;
  if (whole.includes(by)) return whole;
  const end = `${more}, ${by}`;
  return cut(title, MAX_TITLE - end.length) + end;
}

/**
 * The facts that a text does not say stay below it. One at the top of a wording replaces them, as it was released:
 * its author may rely on that to hide the target. Receivers that programs read keep all facts.
 */
function replaceText(story: Story, words: string, keepsFacts: boolean): Partial<Story> {
  const lines = cleanText(words, 'lines').split('\n');
  const shown = lines.length > MAX_TEXT.lines ? [...lines.slice(0, MAX_TEXT.lines), '…'] : lines;
  const ownText = cut(shown.join('\n'), MAX_TEXT.chars);
  if (ownText === '') return {};
  const lead = cleanText(ownText);
  const facts = story.facts.filter(
    (one) => isKept(one) || (keepsFacts && !hasWords(lead, cleanText(one.value))),
  );
  const unnamed = keepsFacts ? story.unnamed : 0;
  return { ownText, lead, facts, unnamed, fields: listAllFacts(story) };
}

function listLacking(
  { title, lead, facts }: Story,
  essentials: ReturnType<typeof listEssentials>,
  isPhone = false,
): Fact[] {
  const said = [title, ...(isPhone ? [] : [lead, ...facts.map(({ value }) => value)])].map((one) =>
    cleanText(one),
  );
  const isSaid = (words: string): boolean => said.some((one) => hasWords(one, cleanText(words)));
  return essentials
    .filter(({ value, alsoSaidAs = [] }) => ![value, ...alsoSaidAs].some(isSaid))
    .map(({ label, value }) => fact(label, value));
}

/** Not within other words: "Shopping" does not name the monitor "Shop", nor does "15 min" say "5 min". */
function hasWords(text: string, words: string): boolean {
  if (words === '') return true;
  const isLetter = (at: number): boolean => /[A-Za-z\d]/.test(text[at] ?? '');
  for (let at = text.indexOf(words); at >= 0; at = text.indexOf(words, at + 1))
    if (!isLetter(at - 1) && !isLetter(at + words.length)) return true;
  return false;
}

function addToFacts(story: Story, lacking: readonly Fact[]): Story {
  if (lacking.length === 0) return story;
  return { ...story, facts: [...lacking, ...story.facts], restated: lacking };
}

const addToTitle = (story: Story, lacking: readonly Fact[]): Story => ({
  ...story,
  title: [story.title, ...lacking.map(({ value }) => cut(cleanText(value), MAX_TITLE))].join('. '),
});
