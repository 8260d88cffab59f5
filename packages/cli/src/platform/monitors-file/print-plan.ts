/** Renders the changes of `plan` and `apply`. */
import {
  RESOURCE_KINDS,
  type FieldChange,
  type Offer,
  type PlanInput,
  type PlanResult,
  type Published,
  type SloChange,
} from '@trustmonitor/protocol';
import type { Colour, Paint } from '../output/paint.ts';
import { printable } from '../output/printable.ts';
import { renderTable, type Column } from '../output/table.ts';

/** The change of any resource. */
type Change = SloChange;
type Action = Change['action'];

const MARKS: Readonly<Record<Action, { mark: string; colour: Colour }>> = {
  create: { mark: '+', colour: 'green' },
  update: { mark: '~', colour: 'yellow' },
  unchanged: { mark: '=', colour: 'dim' },
  delete: { mark: '-', colour: 'red' },
};

/** Longer values, such as a logo or a template, are shown from just before their first difference. */
const MAX_VALUE_CHARS = 120;

/** With `keepOwners`, what another owner has stays theirs, and must not be shown as taken over. */
export function withMovedOwners(
  result: PlanResult,
  { keepOwners, takeOver }: PlanInput,
): PlanResult {
  if (keepOwners !== true || takeOver === true) return result;
  const unmoved = <T extends { previousOwner?: string | null }>(change: T): T =>
    typeof change.previousOwner === 'string' ? { ...change, previousOwner: result.owner } : change;
  const { changes, slos = [], resources = [] } = result;
  return {
    ...result,
    changes: changes.map(unmoved),
    slos: slos.map(unmoved),
    resources: resources.map(unmoved),
  };
}

/** A table for monitors, one for SLOs, and one for the rest. Changed fields follow their row. */
export function renderChanges(result: PlanResult, paint: Paint): string {
  const tables = [
    ['MONITOR', result.changes],
    ['OBJECTIVE', result.slos ?? []],
    ['RESOURCE', othersOf(result)],
  ] as const;
  const filled = tables.filter(([, changes]) => changes.length > 0);
  const sections = (filled.length === 0 ? tables.slice(0, 1) : filled).map(([title, changes]) =>
    renderSection(title, changes, result.owner, paint),
  );
  const published = (result.published ?? []).map((one) => paint('yellow', describePublished(one)));
  return [...sections, ...published, ...describeOffers(result.offers)].join('\n\n');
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

const nameMonitors = ({ count, monitors }: Pick<Offer, 'count' | 'monitors'>): string =>
  monitors.join(', ') + (count > monitors.length ? ` and ${count - monitors.length} more` : '');

const AUDIENCES: Readonly<Record<Published['access'], string>> = {
  public: 'Goes public',
  password: 'Shown to those with the password',
  'sign-in': 'Shown to those who sign in',
};

function describePublished({
  page,
  access,
  evidence,
  notifies,
  count,
  monitors,
}: Published): string {
  return [
    `${AUDIENCES[access]} on the status page ${page}: ${nameMonitors({ count, monitors })}.`,
    ...(notifies ? ['Its subscribers are notified of outages.'] : []),
    ...(evidence ? ['Its evidence shows the addresses that are checked.'] : []),
  ].join(' ');
}

/** The resources that change or get another owner, named with their kind: `channel ops`. */
function othersOf({ resources = [], owner }: PlanResult): Change[] {
  return resources
    .map(({ kind, id, previousOwner, ...change }): Change => {
      const { ownership } = RESOURCE_KINDS.find(({ name }) => name === kind) ?? {};
      const name = kind === id ? id : `${kind.replaceAll('_', ' ')} ${id}`;
      return { ...change, id: name, ...(ownership === 'exclusive' ? { previousOwner } : {}) };
    })
    .filter((change) => change.action !== 'unchanged' || takenFrom(change, owner) !== '');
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

/** Empty if the owner does not change. */
function takenFrom({ action, previousOwner }: Change, owner: string): string {
  if (action === 'create' || previousOwner === undefined || previousOwner === owner) return '';
  return previousOwner === null
    ? `${owner}, previously unowned`
    : `${owner}, previously ${previousOwner}`;
}

/** `2 to create, 1 unchanged`, or `2 created, 1 unchanged` once it is done. */
export function summarise(result: PlanResult, isDone: boolean): string {
  const { changes, slos = [], resources = [] } = result;
  const all = [...changes, ...slos, ...resources];
  const count = (action: Action) => all.filter((c) => c.action === action).length;
  const parts = [
    [count('create'), isDone ? 'created' : 'to create'],
    [count('update'), isDone ? 'updated' : 'to update'],
    [count('delete'), isDone ? 'deleted' : 'to delete'],
    [count('unchanged'), 'unchanged'],
  ] as const;
  const summaries = parts
    .filter(([number]) => number > 0)
    .map(([number, word]) => `${number} ${word}`);
  if (summaries.length === 0) return 'no monitors';
  const moved = [...changes, ...slos, ...othersOf(result)].filter(
    (change) => takenFrom(change, result.owner) !== '',
  );
  return summaries.join(', ') + (moved.length === 0 ? '' : `; ${moved.length} with a new owner`);
}
