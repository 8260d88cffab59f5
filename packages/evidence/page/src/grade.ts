/** A grade, as both pages show it: whom to trust first, and the technical terms folded away. */
import type { Grade } from '@trustmonitor/evidence';
import { element } from './dom.ts';

export function gradeCard({ level, colour, sentence, trust, raise, notes }: Grade): Node {
  const bars = [1, 2, 3].map((step) => element('i', step <= level ? { class: 'reached' } : {}));
  return element(
    'div',
    { class: `grade ${colour}` },
    element('p', { class: 'level' }, ...bars, element('span', {}, 'Strength of the evidence')),
    element('p', { class: 'sentence' }, trust),
    listOf(notes),
    element(
      'details',
      { class: 'on-paper' },
      element('summary', {}, `What grade ${level} of 3 means`),
      listOf([sentence, ...(raise === null ? [] : [raise])]),
    ),
  );
}

const listOf = (lines: readonly string[]): Node =>
  element('ul', {}, ...lines.map((line) => element('li', {}, ...withCode(line))));

const withCode = (text: string): (Node | string)[] =>
  text.split('`').map((part, i) => (i % 2 === 0 ? part : element('code', {}, part)));
