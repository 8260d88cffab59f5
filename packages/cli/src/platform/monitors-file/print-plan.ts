/** Renders a plan as text. */
import type { FieldChange } from '@trustmonitor/protocol';
import { takenFrom } from '@trustmonitor/import/monitors-file';
import type { Colour, Paint } from '@trustmonitor/cli-base/output/paint';
import { printable } from '@trustmonitor/cli-base/output/printable';
import { renderTable, type Column } from '@trustmonitor/cli-base/output/table';
import type { Change, PlanReport } from './plan-report.ts';

type Action = Change['action'];

const MARKS: Readonly<Record<Action, { mark: string; colour: Colour }>> = {
  create: { mark: '+', colour: 'green' },
  update: { mark: '~', colour: 'yellow' },
  unchanged: { mark: '=', colour: 'dim' },
  delete: { mark: '-', colour: 'red' },
};

/** Longer values, such as a logo or a template, are shown from just before their first difference. */
const MAX_VALUE_CHARS = 120;

/** A table for monitors, one for SLOs, and one for the rest. Changed fields follow their row. */
export function renderText({ owner, changes, paragraphs }: PlanReport, paint: Paint): string {
  const tables = [
    ['MONITOR', changes.monitors],
    ['OBJECTIVE', changes.slos],
    ['RESOURCE', changes.others],
  ] as const;
  return [
    ...tables.flatMap(([title, some]) =>
      some.length === 0 ? [] : renderSection(title, some, owner, paint),
    ),
    ...paragraphs.map(({ isWarning, lines }) =>
      lines
        .map((line, i) =>
          isWarning && i === 0 ? paint('yellow', printable(line)) : printable(line),
        )
        .join('\n'),
    ),
  ].join('\n\n');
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
