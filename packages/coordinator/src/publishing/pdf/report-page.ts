/** The page behind a link to reports. It shows what the PDF does, and needs no script. */
import { createHash } from 'node:crypto';
import { Markup, markup, said } from '../../platform/runtime/markup.ts';
import type { ReportLink } from '../reports/links-table.ts';
import type { EvidenceDocument } from './content.ts';
import { selectionTitle, type ReportDocument } from './report.ts';

const STYLE = `
:root{color-scheme:light dark;--soft:light-dark(#545d69,#9aa4b2);--line:light-dark(#e1e5ea,#2b323c);--accent:light-dark(#1f4e8c,#9cc2f5)}
*{box-sizing:border-box}
body{margin:0;background:light-dark(#f5f6f8,#0e1115);color:light-dark(#14181d,#e8ebef);font:15px/1.5 system-ui,sans-serif;font-variant-numeric:tabular-nums}
main{max-width:860px;margin:0 auto;padding:32px 16px 48px}
h1{margin:0;font-size:24px;line-height:1.25;overflow-wrap:anywhere}
h2{margin:0 0 8px;font-size:16px}
a{color:var(--accent)}
.actions{display:flex;flex-wrap:wrap;align-items:center;gap:8px 20px;margin:16px 0 24px}
.button{padding:8px 16px;border-radius:6px;background:var(--accent);color:light-dark(#fff,#0b1626);font-weight:600;text-decoration:none}
section,details{margin:0 0 16px;padding:16px 20px;border:1px solid var(--line);border-radius:8px;background:light-dark(#fff,#15191f)}
details section{margin:20px 0 0;padding:0;border:0}
summary{cursor:pointer;overflow-wrap:anywhere}
dl,dd{margin:0}
dl>div{display:grid;grid-template-columns:230px minmax(0,1fr);gap:0 16px;padding:6px 0;border-top:1px solid var(--line)}
dt,.soft{color:var(--soft)}
dd{white-space:pre-line;overflow-wrap:anywhere}
.amber{color:light-dark(#7a4d00,#f0c36d)}
.blue{color:var(--accent)}
.green{color:light-dark(#0f6e3d,#7ddca4)}
.figures{display:flex;flex-wrap:wrap;gap:12px 48px}
.figures>div{display:block;padding:0;border:0}
.figures dd{font-size:26px;font-weight:650}
@media (max-width:600px){dl>div{display:block}.figures{gap:12px 28px}.figures dd{font-size:20px}}
@media print{.actions{display:none}section,details{padding:0;border:0}}
`;

export const PAGE_POLICY =
  `default-src 'none'; style-src 'sha256-${createHash('sha256').update(STYLE).digest('base64')}'; ` +
  "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

const page = (title: string, body: Markup, head: Markup | null = null): string =>
  markup`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="robots" content="noindex">${head}
<title>${title}</title>
<style>${new Markup(STYLE)}</style>
</head>
<body><main><h1>${said(title)}</h1>${body}</main></body>
</html>
`.text;

export function noticePage(why: 'gone' | 'pending'): string {
  if (why === 'gone') {
    return page(
      'No report here',
      markup`<p>This link was withdrawn or is incomplete. Ask its sender for a new one.</p>`,
    );
  }
  const body = markup`<p>Its witnesses have yet to cosign it. This page reloads by itself.</p>`;
  return page('The report is being signed', body, markup`<meta http-equiv="refresh" content="5">`);
}

export function reportPage(
  { id, group, monitors }: ReportLink,
  documents: readonly ReportDocument[],
): string {
  const fileOf = ({ monitor }: ReportDocument) =>
    markup`<a href="${id}/files/${monitor}">Signed file</a>`;
  const reports = documents.map((one) =>
    group === null
      ? markup`<section aria-label="Figures">${figuresOf(one)}</section>${sectionsOf(one)}`
      : markup`<details><summary><b>${said(one.name)}</b> <span class="soft">${one.brief}</span></summary><p>${fileOf(one)}</p>${sectionsOf(one)}</details>`,
  );
  const ofVendor = monitors
    .slice(1)
    .map((vendor) => markup`<a href="${id}/files/${vendor}">Vendor's side</a>`);
  const actions = markup`<p class="actions"><a class="button" href="${id}/pdf">Download PDF</a>${group === null ? [...documents.map(fileOf), ...ofVendor] : null}<a href="${id}/root.json" download>Root file</a><a href="../verify">Verify in your browser</a></p>`;
  return page(selectionTitle(group, documents), markup`${actions}${reports}`);
}

const rowsOf = (rows: ReportDocument['figures']): Markup[] =>
  rows.map(
    ([label, text, colour]) =>
      markup`<div><dt>${label}</dt><dd class="${colour ?? ''}">${said(text)}</dd></div>`,
  );

const figuresOf = ({ figures }: ReportDocument): Markup =>
  markup`<dl class="figures">${rowsOf(figures)}</dl>`;

const sectionsOf = ({ sections }: EvidenceDocument): Markup[] =>
  sections
    .filter(({ rows }) => rows.length > 0)
    .map(
      ({ heading, rows }) => markup`<section><h2>${heading}</h2><dl>${rowsOf(rows)}</dl></section>`,
    );
