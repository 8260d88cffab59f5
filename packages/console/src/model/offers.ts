/** Assertions that a response suggests, and the one behind "Page must contain". */
import type { Result } from '@trustmonitor/protocol';
import { attempt } from './errors.ts';
import { toggled } from './sets.ts';

export interface Offer {
  readonly words: string;
  readonly assertion: string;
}

/** Only what held for this response, and whose change would break the target for its users. */
export function offersOf({ response }: Result, subjects: readonly string[]): Offer[] {
  if (response === null) return [];
  const { status, headers, redirects, dns } = response;
  const [, type] =
    /^\w+\/(?:[\w.-]+\+)?(html|json|xml)\b/i.exec(headers['content-type'] ?? '') ?? [];
  const [end, answer] = [redirects.at(-1), dns?.answers[0]];
  const isSound = status !== null && status < 400;
  // An address behind a login is up when it refuses.
  const isGuarded = status === 401 || status === 403;
  const offers: (readonly [subject: string, words: string, assertion: string] | false)[] = [
    (isSound || isGuarded) && ['status', `Status is ${status}`, `status == ${status}`],
    isSound &&
      type !== undefined && [
        'header',
        `Content is ${type.toUpperCase()}`,
        `header(content-type) contains "${type}"`,
      ],
    isSound &&
      end !== undefined && ['header', `Ends at ${end}`, `url contains ${JSON.stringify(end)}`],
    answer !== undefined && [
      'dns.answers',
      `Answers with ${answer}`,
      `dns.answers contains ${JSON.stringify(answer)}`,
    ],
  ];
  return offers.flatMap((one) =>
    one && subjects.includes(one[0]) ? { words: one[1], assertion: one[2] } : [],
  );
}

const CONTAINS = /^body contains ("(?:[^"\\]|\\.)*")$/;

const linesOf = (assertions: string): string[] =>
  assertions.split('\n').filter((line) => line !== '');

/** `assertions` has one per line. Empty if none looks for a text. */
export function requiredText(assertions: string): string {
  const [quoted] = linesOf(assertions).flatMap((line) => CONTAINS.exec(line)?.[1] ?? []);
  const text = attempt(() => JSON.parse(quoted ?? '""') as string);
  return text instanceof Error ? '' : text;
}

export function withRequiredText(assertions: string, text: string): string {
  const lines = linesOf(assertions);
  const at = lines.findIndex((line) => CONTAINS.test(line));
  const own = text === '' ? [] : [`body contains ${JSON.stringify(text)}`];
  return lines.toSpliced(at < 0 ? lines.length : at, 1, ...own).join('\n');
}

export const hasAssertion = (assertions: string, one: string): boolean =>
  linesOf(assertions).includes(one);

export const toggleAssertion = (assertions: string, one: string): string =>
  [...toggled(new Set(linesOf(assertions)), one)].join('\n');
