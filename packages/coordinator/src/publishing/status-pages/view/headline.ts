/** The sentence that sums up a page. */
import type { PageView } from './view.ts';

/** A declared partial outage says nothing about regions. */
export function headlineOf({ state, isDeclared, groups, words }: PageView): string {
  const rows = groups.flatMap(({ components }) => components);
  if (rows.length > 0 && rows.every((one) => one.state === 'down')) return words.page.allDown;
  return isDeclared && state === 'partial' ? words.page.partialOutage : words.headlines[state];
}
