/** What a report says, in its final words. The PDF, the shared page and the email only lay it out. */
import type { Section, Sender, SignedFile } from '../content.ts';

/** The first page, which can be shown before anything is signed. */
export interface Sheet {
  readonly title: string;
  readonly sender: Sender;
  /** Whom it is for. */
  readonly client: string | null;
  /** The monitor or the group. */
  readonly subject: string;
  /** Such as `November 2026`. */
  readonly period: string;
  /** The period's ends, and the time zone. */
  readonly dates: string;
  readonly result: { readonly sentence: string; readonly tone: Tone };
  readonly figures: readonly Figure[];
  readonly chart: Chart;
  /** What qualifies the figures, in sentences. */
  readonly notes: readonly string[];
  readonly outages: readonly OutageRow[];
}

export interface Report extends Sheet {
  readonly kind: 'report';
  /** Of its file, without an extension. */
  readonly name: string;
  /** When its newest statement was signed. */
  readonly asOf: Date;
  /** Whom the reader has to trust, in one sentence. */
  readonly trust: string;
  /** Null unless the report is shared. */
  readonly url: string | null;
  readonly appendix: readonly AppendixSection[];
  readonly files: readonly ReportedFile[];
}

export type Tone = 'good' | 'bad' | 'plain';

export interface Figure {
  readonly label: string;
  readonly value: string;
  readonly note: string;
  readonly tone: Tone;
}

export interface Chart {
  readonly heading: string;
  /** One for each bar; empty for most. */
  readonly ticks: readonly string[];
  /** The headings of each service's `cells`. */
  readonly columns: readonly string[];
  readonly services: readonly ServiceRow[];
  /** The states that occur. */
  readonly legend: readonly BarState[];
}

export interface ServiceRow {
  readonly name: string;
  /** Stands in for a name that no font can show. */
  readonly id: string;
  readonly bars: readonly Bar[];
  readonly cells: readonly { readonly text: string; readonly tone: Tone }[];
}

export interface Bar {
  readonly state: BarState;
  /** The day and its state, for readers who do not see the colour. */
  readonly words: string;
}

export interface OutageRow {
  readonly when: string;
  readonly services: string;
  readonly cause: string;
  /** In smaller type; may be empty. */
  readonly remark: string;
  readonly lasted: string;
}

export interface AppendixSection extends Section {
  /** The shared page folds the others. */
  readonly isOpen?: boolean;
}

export interface ReportedFile extends SignedFile {
  readonly monitor: string;
  readonly label: string;
  /** Its address among the files of a link. */
  readonly path: string;
  /** What the document takes from the file: see `claimOf`. */
  readonly claim: string;
}

/** An outage is the darkest, so that it stands out without colour vision, and in black and white. */
export const BAR_STATES = {
  up: { label: 'Available', colour: '#4cb782' },
  down: { label: 'Outage', colour: '#c4262e' },
  disrupted: { label: 'Partial or other failure', colour: '#f0b232' },
  maintenance: { label: 'Planned maintenance', colour: '#7ba7ee' },
  patchy: { label: 'Partly measured', colour: '#bfe5d1' },
  unmeasured: { label: 'Not measured', colour: '#dfe3e9' },
} as const;
export type BarState = keyof typeof BAR_STATES;

export const COLOURS = {
  ink: '#141a23',
  soft: '#566070',
  line: '#e1e5ea',
  panel: '#f5f7f9',
} as const;

export const TONES: Readonly<Record<Tone, { readonly ink: string; readonly panel: string }>> = {
  good: { ink: '#11733f', panel: '#ecf7f0' },
  bad: { ink: '#b3212a', panel: '#fdf0f0' },
  plain: { ink: COLOURS.ink, panel: COLOURS.panel },
};

/** The marks beside the result, as white strokes on a disc of 20 units. */
export const TONE_MARKS: Readonly<Record<Tone, string>> = {
  good: 'M5.8 10.3 L8.7 13.2 L14.2 7.2',
  bad: 'M10 5.5 L10 10.8 M10 14.3 L10 14.4',
  plain: 'M10 9.2 L10 14.5 M10 5.6 L10 5.7',
};

/** The line below the title. */
export const writeByline = ({ client, dates }: Sheet): string =>
  client === null ? dates : `Prepared for ${client} · ${dates}`;

export const LABELS = {
  kind: 'Uptime report',
  service: 'Service',
  outages: 'Outages',
  noOutages: 'No outage was recorded in this period.',
  outageColumns: ['Began', 'Service', 'What happened', 'Lasted'],
  trust: 'About these figures',
  appendix: 'Appendix: the evidence and its limits',
} as const;
