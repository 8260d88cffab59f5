/** Makes a sender's words safe to store and show. Long text is cut, because a refusal would lose a page. */
import { cut, cutBytes } from '@trustmonitor/channels';
import { cleanText, markUnsafe, withoutCredentials } from '@trustmonitor/protocol';
import type { Content } from './formats/format.ts';

/** Labels fit a selector, and eight values the index of the router's groups. */
const MAX = { labels: 100, name: 63, value: 200, valueBytes: 256, links: 4, url: 2_000 };

export const cleanWithin = (text: string, limit: number, kind: 'line' | 'lines' = 'line'): string =>
  cut(markUnsafe(withoutCredentials(cleanText(text.slice(0, 2 * limit), kind))), limit);

export function cleanContent({ summary, details, labels, links }: Content) {
  const pairs = Object.entries(labels)
    .slice(0, MAX.labels)
    .map(([name, value]): [string, string] => [
      cleanWithin(name, MAX.name),
      cutBytes(cleanWithin(value, MAX.value), MAX.valueBytes),
    ]);
  return {
    summary: cleanWithin(summary, 1_024) || 'Alert without a summary',
    reason: cleanWithin(details, 2_000, 'lines'),
    labels: Object.fromEntries(pairs.filter((pair) => !pair.includes(''))),
    links: links.flatMap(cleanLink).slice(0, MAX.links),
  };
}

function cleanLink([label, text]: Content['links'][number]) {
  if (!text || !URL.canParse(text)) return [];
  const { href: url } = new URL(text);
  return /^https?:/.test(url) && url.length <= MAX.url ? [{ label, url }] : [];
}
