/** Markdown and languages on status pages. */
import { escapeMarkdown } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { EN } from '../../../src/publishing/status-pages/languages/en.ts';
import { LANGUAGES } from '../../../src/publishing/status-pages/languages/index.ts';
import {
  renderMarkdown,
  stripMarkdown,
} from '../../../src/publishing/status-pages/render/markdown.ts';
import { siteOf } from '../../../src/publishing/status-pages/render/site.ts';
import { pageView } from '../../../src/publishing/status-pages/view/page-view.ts';
import {
  INCIDENT,
  NOTHING,
  NOW,
  PAGE,
  SITE,
  dayOf,
  daysBy,
  monitorOf,
} from '../../support/public-page.ts';

test.each([
  ['**late** and `code`', '<p><strong>late</strong> and <code>code</code></p>'],
  ['# Cause', '<h3>Cause</h3>'],
  ['<img src=x onerror=alert(1)>', '<p>&lt;img src=x onerror=alert(1)&gt;</p>'],
  ['[x](javascript:alert(1))', '<p>[x](javascript:alert(1))</p>'],
  ['[x](data:text/html,a) [y](/v1/tokens)', '<p>[x](data:text/html,a) [y](/v1/tokens)</p>'],
  [
    '![x](https://a.example/p.png)',
    '<p>!<a href="https://a.example/p.png" rel="nofollow noreferrer">x</a></p>',
  ],
])('%s is rendered safely', (text, html) => {
  expect(renderMarkdown(text).text).toBe(html);
});

const sentencesOf = (words: object): [string, string][] =>
  Object.keys(EN).flatMap((part) =>
    Object.entries((words as Record<string, Record<string, string>>)[part]!).map(
      ([name, text]): [string, string] => [`${part}.${name}`, text],
    ),
  );
const placesIn = (words: object) =>
  sentencesOf(words).map(([name, text]) => [name, (text.match(/\{\w+[|}]/g) ?? []).toSorted()]);

test.each(Object.entries(LANGUAGES).slice(1))(
  '%s fills in the same values, and leaves no English',
  async (code, words) => {
    expect(placesIn(words)).toEqual(placesIn(EN));
    const page = { ...PAGE, evidence: true, language: code as keyof typeof LANGUAGES };
    const parts = {
      monitors: [monitorOf('api', 'down')],
      days: daysBy([dayOf('api', 0, { down: 1 })]),
    };
    const site = siteOf(pageView(page, { ...NOTHING, ...parts, incidents: [INCIDENT] }, NOW), SITE);
    const paths = [
      'index.html',
      '365-days.html',
      'about.html',
      'history.html',
      `incidents/${INCIDENT.id}.html`,
      'feed.atom',
      'feed.rss',
      'style.css',
    ];
    const text = (await Promise.all(paths.map(async (path) => site.get(path)!()))).join();
    expect(text).toContain(`<html lang="${words.tag}" dir="${code === 'ar' ? 'rtl' : 'ltr'}">`);
    expect(text).toContain(words.incident.isDown.replace('{name}', '<bdi>The api</bdi>'));
    const english = sentencesOf(EN).flatMap(([, sentence]) => sentence.split(/\{.*?\}/));
    expect(english.filter((part) => /\w \w+ \w/.test(part) && text.includes(part))).toEqual([]);
  },
);

test.each(['[a](b) and **c** <d> &amp; `e` \\', '# a', '1. a', '- a', '> a', '~~a~~ _b_'])(
  'the title %j stays text in a draft',
  (title) => {
    expect(stripMarkdown(escapeMarkdown(title))).toBe(title);
  },
);

test('a title cannot hide an address behind words', () => {
  expect(stripMarkdown(escapeMarkdown('[a](http://b.example)'))).toContain('[a](');
});
