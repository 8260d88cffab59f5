/** The page behind a link to reports. Only verifying it needs a script. */
import { hash } from 'node:crypto';
import { Markup, markup, said } from '../../../platform/runtime/markup.ts';
import { mapInSlices } from '../../../platform/runtime/yield.ts';
import {
  BAR_STATES,
  COLOURS,
  LABELS,
  TONE_MARKS,
  writeByline,
  type AppendixSection,
  type Chart,
  type OutageRow,
  type Report,
  type ServiceRow,
  type Sheet,
} from './model.ts';
import { writeStyle } from './page-style.ts';
import { keepUnits } from './words.ts';

export interface Page {
  readonly html: string;
  /** Its content security policy. */
  readonly policy: string;
}

function writePage(
  title: string,
  style: string,
  head: Markup | null,
  body: Markup,
  { isFramed = false } = {},
): Page {
  const html = markup`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="robots" content="noindex">
<link rel="icon" href="data:,">${head}
<title>${title}</title>
<style>${new Markup(style)}</style>
</head>
<body>${isFramed ? markup`<article>${body}</article>` : markup`<main>${body}</main>`}</body>
</html>
`.text;
  const digest = hash('sha256', style, 'base64');
  const policy =
    `default-src 'none'; style-src 'sha256-${digest}'; script-src 'self'; connect-src 'self'; ` +
    `img-src data: https: http:; base-uri 'none'; form-action 'none'; frame-ancestors '${isFramed ? 'self' : 'none'}'`;
  return { html, policy };
}

const NOTICES = {
  gone: [
    'No report here',
    'This link was withdrawn or is incomplete. Ask its sender for a new one.',
  ],
  pending: ['The report is being signed', 'This takes a moment. The page reloads by itself.'],
} as const;

export function noticePage(why: keyof typeof NOTICES): Page {
  const [title, text] = NOTICES[why];
  const style = writeStyle({ accent: COLOURS.soft, ink: COLOURS.ink });
  const head = why === 'pending' ? markup`<meta http-equiv="refresh" content="5">` : null;
  return writePage(title, style, head, markup`<h1>${title}</h1><p>${text}</p>`);
}

async function writeSheet(sheet: Sheet, action: Markup | null): Promise<Markup> {
  const { sender, subject, period, result, figures, chart, notes } = sheet;
  const logo = sender.logo === null ? null : markup`<img src="${sender.logo}" alt="">`;
  const tiles = figures.map(
    ({ label, value, note, tone }) =>
      markup`<div class="${tone}"><dt>${label}</dt><dd><b>${value}</b><small>${keepUnits(note)}</small></dd></div>`,
  );
  const legend = chart.legend.map(
    (state) => markup`<li><i class="${state}"></i>${BAR_STATES[state].label}</li>`,
  );
  return markup`<header><div class="sender">${logo}${sender.name === null ? null : said(sender.name)}</div><span class="soft">${LABELS.kind}</span>${action}</header>
<h1>${said(subject)} <span>${period}</span></h1>
<p class="soft">${writeByline(sheet)}</p>
<p class="result ${result.tone}"><svg viewBox="0 0 20 20" aria-hidden="true"><circle cx="10" cy="10" r="10"/><path d="${TONE_MARKS[result.tone]}"/></svg>${keepUnits(result.sentence)}</p>
<dl class="figures">${tiles}</dl>
<h2>${chart.heading}</h2>${await writeChart(chart)}
<ul class="legend">${legend}</ul>${notes.map((note) => markup`<small>${note}</small>`)}
<h2>${LABELS.outages}</h2>${await writeOutages(sheet)}`;
}

/** For a frame in the console. */
export async function previewPage(sheet: Sheet): Promise<Page> {
  const body = await writeSheet(sheet, null);
  return writePage(sheet.title, writeStyle(sheet.sender), null, body, { isFramed: true });
}

/** `id` is the link's: the page's files are below its path, so it works behind any prefix. */
export async function reportPage(report: Report, id: string): Promise<Page> {
  const { title, sender } = report;
  const download = markup`<a class="button" href="${id}/pdf">Download PDF</a>`;
  const body = markup`${await writeSheet(report, download)}
<section class="trust"><h2>${LABELS.trust}</h2><p>${report.trust}</p>
<button class="button" id="verify" type="button" hidden>Verify this report</button>
<noscript><p>Verifying it here needs JavaScript. The appendix says how to verify it offline.</p></noscript>
<div id="verdict" role="status"></div></section>
<h2>${LABELS.appendix}</h2>${writeFiles(report, id)}${await mapInSlices(report.appendix, writeSection)}`;
  return writePage(
    title,
    writeStyle(sender),
    markup`<script defer src="${id}/verify.js"></script>`,
    body,
  );
}

function writeBars({ bars }: ServiceRow): Markup {
  const notable = bars.filter(({ state }) => state !== 'up').map(({ words }) => words);
  const label = notable.length === 0 ? 'Always available' : notable.join('; ');
  const days = bars.map(({ state, words }) => markup`<i class="${state}" title="${words}"></i>`);
  return markup`<div class="bars" role="img" aria-label="${label}">${days}</div>`;
}

async function writeChart({ heading, ticks, columns, services }: Chart): Promise<Markup> {
  const axis = markup`<div class="ticks">${ticks.map((tick) => markup`<span>${tick}</span>`)}</div>`;
  // The figures above are those of the only service.
  if (services.length === 1)
    return markup`<div class="alone">${services.map(writeBars)}${axis}</div>`;
  const rows = await mapInSlices(services, (service) => {
    const cells = service.cells.map(
      ({ text, tone }, i) =>
        markup`<td class="number ${tone}" data-label="${columns[i] ?? ''}">${text}</td>`,
    );
    return markup`<tr><th scope="row">${said(service.name)}</th><td class="days">${writeBars(service)}</td>${cells}</tr>`;
  });
  const headings = columns.map((column) => markup`<th scope="col" class="number">${column}</th>`);
  return markup`<table class="chart"><thead><tr><th scope="col">${LABELS.service}</th><th scope="col" class="days" aria-label="${heading}">${axis}</th>${headings}</tr></thead><tbody>${rows}</tbody></table>`;
}

async function writeOutages({ outages, chart }: Sheet): Promise<Markup> {
  if (outages.length === 0) return markup`<p class="soft">${LABELS.noOutages}</p>`;
  const [began, service, happened, length] = LABELS.outageColumns;
  const ofGroup = (cell: Markup): Markup | null => (chart.services.length > 1 ? cell : null);
  const writeRow = ({ when, services, cause, remark, lasted }: OutageRow): Markup =>
    markup`<tr><td>${when}</td>${ofGroup(markup`<td class="service">${said(services)}</td>`)}<td class="cause">${said(cause)}<small>${remark}</small></td><td class="number">${lasted}</td></tr>`;
  return markup`<table class="outages"><thead><tr><th scope="col">${began}</th>${ofGroup(markup`<th scope="col">${service}</th>`)}<th scope="col">${happened}</th><th scope="col" class="number">${length}</th></tr></thead><tbody>${await mapInSlices(outages, writeRow)}</tbody></table>`;
}

/** The script verifies the files that these links name. */
function writeFiles({ files }: Report, id: string): Markup {
  const links = files.map(
    ({ path, label, name, claim }) =>
      markup`<div><dt>${said(label)}</dt><dd><a href="${id}/files/${path}" data-claim="${claim}" data-label="${label}">${name}.json</a></dd></div>`,
  );
  return markup`<details><summary>Signed files</summary><dl>${links}<div><dt>Root file</dt><dd><a id="root" href="${id}/root.json" download>root.json</a></dd></div></dl></details>`;
}

function writeSection({ heading, rows, isOpen }: AppendixSection): Markup {
  const facts = rows.map(
    ([label, text]) => markup`<div><dt>${label}</dt><dd>${said(text)}</dd></div>`,
  );
  return markup`<details${isOpen === true ? ' open' : null}><summary>${said(heading)}</summary><dl>${facts}</dl></details>`;
}
