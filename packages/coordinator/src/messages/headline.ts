/** Titles that fit a lock screen. What does not fit moves below them. */
import { cut, type Fact } from '@trustmonitor/channels';

/** 100 with the mark that chat channels put first. */
export const MAX_TITLE = 97;
/** A long name gives way to the reason, down to this. */
const MIN_NAME = 30;
const MIN_CLAUSE = 20;
/** The first words of a further sentence, such as `It was:`. They belong to what follows them. */
const LEAD_IN = /\. [A-Z][^.:;]{0,19}:$/;

/** `Checkout is down: HTTP 503`, with a fact for each part that had to be shortened. */
export function writeHeadline(
  name: string,
  state: string,
  reason = '',
): { title: string; facts: Fact[] } {
  const join = (who: string, why: string) => `${who} ${state}${why === '' ? '' : `: ${why}`}`;
  // Details follow a reason in parentheses.
  const why = join(name, reason).length <= MAX_TITLE ? reason : reason.replace(/ \(.*/s, '');
  const who = cut(name, Math.max(MIN_NAME, MAX_TITLE - join('', why).length));
  const title = cut(join(who, why), MAX_TITLE);
  return {
    title,
    facts: [
      ...(who === name ? [] : [{ label: 'Monitor', value: name }]),
      ...(title.endsWith(reason) ? [] : [{ label: 'Reason', value: reason }]),
    ],
  };
}

/** Ends a long sentence after the last clause that fits. */
export function splitTitle(text: string): { title: string; rest: string } {
  if (text.length <= MAX_TITLE) return { title: text, rest: '' };
  const last = Math.max(...['. ', '; ', ': '].map((mark) => text.lastIndexOf(mark, MAX_TITLE)));
  const leadIn = text.slice(0, last + 1).search(LEAD_IN);
  const end = leadIn < MIN_CLAUSE ? last : leadIn;
  if (end < MIN_CLAUSE) return { title: cut(text, MAX_TITLE), rest: text };
  return { title: text.slice(0, end), rest: text.slice(end + 2) };
}
