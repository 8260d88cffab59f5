/** Renders a plan as a comment for a pull request. */
import { escapeMarkdown } from '@trustmonitor/protocol';
import { takenFrom } from '@trustmonitor/import/monitors-file';
import { printable } from '@trustmonitor/cli-base/output/printable';
import type { Change, Paragraph, PlanReport } from './plan-report.ts';
import { describeField } from './print-plan.ts';

/** The marks that GitHub and GitLab colour in a diff. */
const MARKS = { create: '+', update: '!', unchanged: '!', delete: '-' } as const;

/** Together below the 65,536 characters of a comment on GitHub. */
const MAX_DIFF_CHARS = 40_000;
const MAX_NOTE_CHARS = 20_000;

export function renderMarkdown(
  { owner, changes, paragraphs }: PlanReport,
  summary: string,
): string {
  const all = [
    ...changes.monitors.map((one) => ({ ...one, id: `monitor ${one.id}` })),
    ...changes.slos.map((one) => ({ ...one, id: `SLO ${one.id}` })),
    ...changes.others,
  ];
  // Deletions come first, so that a long plan does not hide them.
  const sorted = all.toSorted(
    (a, b) => Number(b.action === 'delete') - Number(a.action === 'delete'),
  );
  const diff = limit(
    sorted.map((one) => renderChange(one, owner)),
    MAX_DIFF_CHARS,
  );
  return [
    `### Plan for ${escapeMarkdown(owner)}: ${summary}`,
    // Every line begins with a mark, so none can close the fence.
    ...(diff.length === 0 ? [] : [['```diff', ...diff, '```'].join('\n')]),
    ...limit(paragraphs.map(renderParagraph), MAX_NOTE_CHARS),
  ].join('\n\n');
}

const toLine = (text: string): string => printable(text.replaceAll(/[\r\n]+/g, ' '));

function renderChange(change: Change, owner: string): string {
  const { action, id, fields = [] } = change;
  const newOwner = takenFrom(change, owner);
  return [
    ` ${action === 'unchanged' ? 'take over' : action} ${id}`,
    ...(newOwner === '' ? [] : [`     owner: ${newOwner}`]),
    ...fields.map(describeField),
  ]
    .map((line) => MARKS[action] + toLine(line))
    .join('\n');
}

function renderParagraph({ isWarning, lines }: Paragraph): string {
  const blocks = lines.map((line, i) => {
    const text = escapeMarkdown(toLine(line).trim());
    if (line.startsWith(' ')) return `- ${text}`;
    if (i > 0) return `\n${text}`;
    return isWarning ? `**Warning:** ${text}` : text;
  });
  return blocks.join('\n');
}

function limit(parts: readonly string[], maxChars: number): readonly string[] {
  let chars = 0;
  const fitting = parts.filter(({ length }) => (chars += length + 2) <= maxChars);
  const more = parts.length - fitting.length;
  return more === 0 ? parts : [...fitting, `... and ${more} more, which --format text lists`];
}
