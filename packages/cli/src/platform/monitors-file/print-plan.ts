/** Renders the changes of `plan` and `apply`. */
import {
  describeGap,
  type FieldChange,
  type Offer,
  type PlanResult,
  type SloChange,
} from '@trustmonitor/protocol';
import {
  describePublished,
  listOtherChanges,
  nameMonitors,
  takenFrom,
} from '@trustmonitor/import/monitors-file';
import type { Colour, Paint } from '@trustmonitor/cli-base/output/paint';
import { printable } from '@trustmonitor/cli-base/output/printable';
import { renderReplay } from '../output/replay.ts';
import { renderTable, type Column } from '@trustmonitor/cli-base/output/table';

/** The change of any resource. */
type Change = SloChange;
type Action = Change['action'];

const MARKS: Readonly<Record<Action, { mark: string; colour: Colour }>> = {
  create: { mark: '+', colour: 'green' },
  update: { mark: '~', colour: 'yellow' },
  unchanged: { mark: '=', colour: 'dim' },
  delete: { mark: '-', colour: 'red' },
};

const GAP_LABELS: Readonly<Record<string, string>> = {
  rename: 'Rename',
  namesake: 'Namesake',
  loss: 'Loss',
};

/** Longer values, such as a logo or a template, are shown from just before their first difference. */
const MAX_VALUE_CHARS = 120;

/** A table for monitors, one for SLOs, and one for the rest. Changed fields follow their row. */
export function renderChanges(result: PlanResult, paint: Paint): string {
  const tables = [
    ['MONITOR', result.changes],
    ['OBJECTIVE', result.slos ?? []],
    ['RESOURCE', listOtherChanges(result)],
  ] as const;
  const filled = tables.filter(([, changes]) => changes.length > 0);
  const sections = (filled.length === 0 ? tables.slice(0, 1) : filled).map(([title, changes]) =>
    renderSection(title, changes, result.owner, paint),
  );
  const published = (result.published ?? []).map((one) => paint('yellow', describePublished(one)));
  const gaps = (result.gaps ?? []).map(
    (gap) =>
      `${paint('yellow', printable(`${GAP_LABELS[gap.kind] ?? 'Paging problem'}: ${describeGap(gap)}.`))}\n  ${printable(gap.remedy)}`,
  );
  const notes = (result.pagingNotes ?? []).map((note) => printable(note));
  const replay = result.replay === undefined ? [] : [renderReplay(result.replay)];
  return [
    ...sections,
    ...published,
    ...gaps,
    ...notes,
    ...replay,
    ...describeOffers(result.offers),
  ].join('\n\n');
}

function describeOffers(offers: readonly Offer[] = []): string[] {
  const [first] = offers;
  if (first === undefined) return [];
  const lines = [
    'New monitors are judged more strictly. These keep their verdicts until you decide:',
    ...offers.flatMap((offer) => [
      `  ${offer.judgement}: ${offer.meaning}`,
      `    Off for ${nameMonitors(offer)}.`,
    ]),
    `Write "strict: { ${first.judgement}: true }" (or false) in a monitor or in defaults; "strict: true" turns on all.`,
  ];
  return [lines.map((line) => printable(line)).join('\n')];
}

function renderSection(
  title: string,
  changes: readonly Change[],
  owner: string,
  paint: Paint,
): string {
  const columns: Column<Change>[] = [
    {
      title: '',
      cell: ({ action }) => ({ text: MARKS[action].mark, colour: MARKS[action].colour }),
    },
    { title, cell: ({ id }) => id },
    { title: 'CHANGE', cell: ({ action }) => ({ text: action, colour: MARKS[action].colour }) },
  ];
  if (changes.some((change) => takenFrom(change, owner) !== '')) {
    columns.push({ title: 'OWNER', cell: (change) => takenFrom(change, owner) });
  }
  const [head = '', ...rows] = renderTable(changes, columns, paint).split('\n');
  const lines = rows.flatMap((row, i) => [row, ...(changes[i]?.fields ?? []).map(describeField)]);
  return [head, ...lines].join('\n');
}

export function describeField({ field, before, after, hidden }: FieldChange): string {
  const [old, now] = shortened(textOf(before), textOf(after));
  const values =
    before === undefined ? now : `${old} -> ${after === undefined ? '(removed)' : now}`;
  return printable(`     ${field}: ${hidden === true ? '(not shown)' : values}`);
}

const textOf = (value: unknown): string => (value === undefined ? '' : JSON.stringify(value));

function shortened(before: string, after: string): [string, string] {
  if (Math.max(before.length, after.length) <= MAX_VALUE_CHARS) return [before, after];
  let same = 0;
  while (same < before.length && before[same] === after[same]) same += 1;
  const from = Math.max(0, same - MAX_VALUE_CHARS / 4);
  const to = from + MAX_VALUE_CHARS;
  const cut = (text: string) =>
    `${from > 0 ? '...' : ''}${text.slice(from, to)}${to < text.length ? '...' : ''}`;
  return [cut(before), cut(after)];
}
