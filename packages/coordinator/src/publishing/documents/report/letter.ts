/** A report as an email: its first page, with the PDF, the signed file and the root file attached. */
import type { Letter } from '@trustmonitor/channels';
import type { RootFile } from '@trustmonitor/protocol';
import { attachLogo } from '../../../recipients/channels/send-mail.ts';
import { markup, said, type Markup } from '../../../platform/runtime/markup.ts';
import {
  BAR_STATES,
  COLOURS,
  LABELS,
  TONES,
  writeByline,
  type OutageRow,
  type Report,
  type ServiceRow,
} from './model.ts';
import { keepUnits } from './words.ts';

/** Mail programs cut a long message short. */
const MOST_SERVICES = 20;
const MOST_OUTAGES = 10;

const ATTACHED =
  'The attached PDF has the whole report, and its appendix says how to verify it in a browser. For that you need the sender’s fingerprint from somewhere else, such as your contract.';
const SOFT = `color:${COLOURS.soft};font-size:13px`;
const RULED = `border-top:1px solid ${COLOURS.line};padding:8px 0 4px`;

const passage = (text: string, html: Markup) => ({ text, html: html.text });
const andMore = (count: number): string[] => (count > 0 ? [`The PDF lists ${count} more.`] : []);

export function writeLetter(report: Report, pdf: Buffer, root: RootFile): Letter {
  const { title, sender, result, chart, outages, url, files } = report;
  const [only, ...others] = files;
  return {
    title,
    preview: result.sentence,
    ...(sender.name !== null && {
      sender: {
        name: sender.name,
        language: { tag: 'en', dir: 'ltr' },
        logo: attachLogo(sender.logo),
        accent: sender.accent,
      },
    }),
    passages: [writeResult(writeByline(report), report), writeFigures(report)],
    sections: [
      {
        title: chart.heading,
        passages: [
          ...chart.services.slice(0, MOST_SERVICES).map((one) => writeService(one, chart.columns)),
          writeLegend(report),
          ...andMore(chart.services.length - MOST_SERVICES),
          ...report.notes,
        ],
      },
      {
        title: LABELS.outages,
        passages:
          outages.length === 0
            ? [LABELS.noOutages]
            : [
                ...outages.slice(0, MOST_OUTAGES).map(writeOutage),
                ...andMore(outages.length - MOST_OUTAGES),
              ],
      },
      {
        title: LABELS.trust,
        lead: report.trust,
        links: url === null ? [] : [{ label: 'Open and verify the report', url }],
      },
    ],
    footer: { lead: ATTACHED },
    files: [
      { filename: `${report.name}.pdf`, content: pdf },
      // Several signed files travel only inside the PDF.
      ...(only === undefined || others.length > 0
        ? []
        : [{ filename: `${only.name}.json`, content: Buffer.from(only.bytes) }]),
      { filename: 'root.json', content: Buffer.from(JSON.stringify(root)) },
    ],
  };
}

const writeResult = (byline: string, { result: { sentence, tone } }: Report) =>
  passage(
    `${byline}\n\n${sentence}`,
    markup`<div style="${SOFT}">${byline}</div><p style="margin:16px 0;padding:12px 16px;border-radius:8px;background:${TONES[tone].panel};font-size:17px">${keepUnits(sentence)}</p>`,
  );

/** Blocks in a line, which wrap on a phone. */
function writeFigures({ figures }: Report) {
  const lines = figures.map(
    ({ label, value, note }) => `${label}: ${value}${note === '' ? '' : ` (${note})`}`,
  );
  const blocks = figures.map(
    ({ label, value, note, tone }) =>
      markup`<div style="display:inline-block;vertical-align:top;width:142px;padding:0 8px 8px 0"><div style="${SOFT}">${label}</div><div style="font-size:21px;font-weight:bold;color:${TONES[tone].ink}">${value}</div><div style="${SOFT}">${keepUnits(note)}</div></div>`,
  );
  return passage(lines.join('\n'), markup`<div>${blocks}</div>`);
}

function writeService({ name, bars, cells }: ServiceRow, columns: readonly string[]) {
  const figures = cells.map(({ text }, i) => `${columns[i]}: ${text}`).join(' · ');
  const days = bars.map(
    ({ state }) => markup`<td height="20" bgcolor="${BAR_STATES[state].colour}"></td>`,
  );
  return passage(
    `${name}\n${figures}`,
    markup`<div style="${RULED}"><b>${said(name)}</b>&ensp;<span style="${SOFT}">${figures}</span></div><table role="presentation" width="100%" cellspacing="2" cellpadding="0" style="table-layout:fixed;margin-bottom:6px"><tr>${days}</tr></table>`,
  );
}

function writeLegend({ chart }: Report) {
  const keys = chart.legend
    .map((state) => BAR_STATES[state])
    .map(
      ({ label, colour }) =>
        markup`<span style="white-space:nowrap"><span style="color:${colour}">■</span> ${label}</span>&emsp;`,
    );
  return passage('', markup`<div style="${SOFT}">${keys}</div>`);
}

const writeOutage = ({ when, services, cause, remark, lasted }: OutageRow) =>
  passage(
    `${when}, ${services}, ${lasted}\n${cause} ${remark}`.trim(),
    markup`<div style="${RULED}"><b>${when} · ${said(services)} · ${lasted}</b><br>${said(cause)} <span style="${SOFT}">${remark}</span></div>`,
  );
