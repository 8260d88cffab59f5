/** A runbook as a page. It stands alone, so that it opens on a phone without a sign-in or a database. */
import { hash } from 'node:crypto';
import markdownIt, { type Token } from 'markdown-it';
import { Markup, markup } from '../../../platform/runtime/markup.ts';
import { PAGE_LOOK } from '../../http/browser.ts';
import { findButton, type Reading } from './runbook-buttons.ts';

const STYLE = `
${PAGE_LOOK}
* { box-sizing: border-box }
body { margin: 0; background: var(--ground); color: var(--text); font: 16px/1.5 Inter, system-ui, sans-serif }
main { max-width: 42rem; margin: 0 auto; padding: 20px 16px 48px; overflow-wrap: anywhere }
h1 { margin: 4px 0 0; font-size: 1.6rem; line-height: 1.2; letter-spacing: -0.015em }
h2 { margin: 28px 0 8px; font-size: 1.1rem }
h3 { margin: 20px 0 8px; font-size: 1rem }
h4 { margin: 16px 0 4px; color: var(--soft) }
p, ul, ol { margin: 8px 0 }
ul, ol { padding-left: 22px }
a { color: var(--accent) }
code { font: 0.875em ui-monospace, Menlo, Consolas, monospace }
pre { margin: 8px 0 0; padding: 10px 12px; border: 1px solid var(--line); border-radius: 8px; white-space: pre-wrap }
table { width: 100%; border-collapse: collapse; font-size: 0.875rem }
th, td { padding: 6px 8px 6px 0; border-bottom: 1px solid var(--line); text-align: left; vertical-align: top }
th:first-child, td:first-child { overflow-wrap: normal }
.over, summary, .steps > p { color: var(--soft); font-size: 0.875rem }
.steps ol { padding: 0; list-style: none; counter-reset: step }
.steps li { position: relative; margin-top: 10px; padding: 6px 14px 10px 50px; border: 1px solid var(--line); border-radius: 12px; background: var(--surface) }
.steps li::before { position: absolute; top: 13px; left: 14px; width: 26px; border-radius: 50%; background: var(--line); font-size: 0.875rem; font-weight: 600; line-height: 26px; text-align: center; content: counter(step); counter-increment: step }
.button { display: block; max-width: 20rem; padding: 10px 16px; border-radius: 8px; background: var(--accent); color: var(--on-accent); font-weight: 600; text-align: center; text-decoration: none }
summary { margin-top: 6px; padding: 3px 0; cursor: pointer }`;

export const runbookPolicy = (): string =>
  `default-src 'none'; style-src 'sha256-${hash('sha256', STYLE, 'base64')}'; ` +
  "font-src 'self'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

const STEPS = '## First steps\n';
const ADVICE =
  'See how to [run commands and change settings](installations.md) on your installation.\n';

/** Cuts a shared page down to its steps and one alert's section. Any other page stays whole. */
export function selectAlert(page: string, name: string): string {
  const sections = page.split(/^(?=## )/m);
  const own = sections.find((section) => section.startsWith(`## \`${name}\`: `));
  if (own === undefined) return page;
  const [heading = '', ...body] = own.trimEnd().split('\n');
  const steps = sections.find((section) => section.startsWith(STEPS)) ?? '';
  return `${heading.slice(1)}\n\n${steps}## Cause and fix\n${body.join('\n')}\n`;
}

export function renderRunbook(text: string, reading: Reading): string {
  const [, heading = '', body = ''] = /^# (?:`[^`]+`: )?(.*)\n([^]*)$/.exec(text) ?? [];
  const title = heading.charAt(0).toUpperCase() + heading.slice(1).replaceAll('`', '');
  const sections = withMonitor(body, reading).split(/^(?=## )/m);
  // Somebody who was just woken needs the steps first, and the advice on terminals after them.
  const steps = sections
    .filter((section) => section.startsWith(STEPS))
    .map((section) => section + ADVICE);
  const others = sections.filter((section) => !section.startsWith(STEPS));
  const about = reading.monitor === null ? '' : ` for ${reading.monitor}`;
  return markup`<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="robots" content="noindex"><link rel="icon" href="data:,"><title>${title} · Runbook · TrustMonitor</title>
<style>${new Markup(STYLE)}</style></head>
<body><main><p class="over"><a href="../">TrustMonitor</a> / Runbook${about}</p><h1>${title}</h1>
<div class="steps">${render(steps.join(''), reading)}</div>${render(others.join(''), null)}</main></body></html>`
    .text;
}

/** Puts the alert's monitor in place of the example, so that a command can be copied as it is. */
const withMonitor = (text: string, { monitor }: Reading): string =>
  monitor === null
    ? text
    : text.replaceAll(/(?<=trustmonitor (?:rounds|(?:alerts|incidents) \w+) )checkout\b/g, monitor);

/** With a `reading`, commands become buttons. Their links are relative, which holds under any sub-path. */
function render(text: string, reading: Reading | null): Markup {
  const parser = markdownIt({ html: false });
  parser.renderer.rules['fence'] = (tokens, i) => {
    const command = tokens[i]?.content.trim() ?? '';
    const code = markup`<pre><code>${command}</code></pre>`;
    const button = reading && findButton(command, reading);
    if (button === null) return code.text;
    const [label, path] = button;
    return markup`<a class="button" href="..${path}">${label}</a><details><summary>In a terminal</summary>${code}</details>`
      .text;
  };
  parser.core.ruler.push('links', ({ tokens }) => {
    for (const [i, token] of tokens.entries()) {
      if (token.type === 'heading_open')
        token.attrSet('id', anchorOf(tokens[i + 1]?.content ?? ''));
      unlinkManual(token.children ?? []);
    }
  });
  return new Markup(parser.render(text));
}

/** As GitHub derives it, because the runbooks link to each other's headings. */
const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replaceAll(/[^\w -]/g, '')
    .replaceAll(' ', '-');

/** The server has only the runbooks. A link to another page of the manual names its file instead. */
function unlinkManual(tokens: readonly Token[]): void {
  let page: string | undefined;
  for (const token of tokens) {
    if (token.type === 'link_open') {
      const address = String(token.attrGet('href'));
      page = /^(?:\.\.\/|(?=README))([^#]+)/.exec(address)?.[1]?.replace(/^README/, 'runbooks/$&');
    }
    if (page === undefined || !token.type.startsWith('link_')) continue;
    token.content = token.type === 'link_close' ? ` (docs/${page})` : '';
    token.type = 'text';
  }
}
