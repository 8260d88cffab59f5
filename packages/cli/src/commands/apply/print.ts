/** Renders the changes of `plan` and `apply`. */
import type {
  FieldChange,
  MonitorChange,
  PlanResult,
  ResourceChange,
  SloChange,
} from '@trustmonitor/protocol';
import type { Colour, Paint } from '../../output/paint.ts';
import { renderTable, type Column } from '../../output/table.ts';

type Action = MonitorChange['action'];

const MARKS: Readonly<Record<Action, { mark: string; colour: Colour }>> = {
  create: { mark: '+', colour: 'green' },
  update: { mark: '~', colour: 'yellow' },
  unchanged: { mark: '=', colour: 'dim' },
  delete: { mark: '-', colour: 'red' },
};

export function renderChanges(result: PlanResult, paint: Paint): string {
  const changed = (result.resources ?? []).filter(({ action }) => action !== 'unchanged');
  const tables = renderTables(result, paint);
  return changed.length === 0 ? tables : `${tables}\n\n${renderResources(changed, paint)}`;
}

function renderResources(changes: readonly ResourceChange[], paint: Paint): string {
  const rows = changes.flatMap(({ kind, id, action, fields }) => {
    const row = { id: kind === id ? id : `${kind} ${id}`, action };
    const lines = fields.length === 0 ? [''] : fields.map(describeField);
    return lines.map((line) => ({ ...row, line }));
  });
  type Row = (typeof rows)[number];
  const field = { title: 'FIELD', cell: ({ line }: Row) => line };
  return renderTable(rows, [...columnsFor<Row>('RESOURCE'), field], paint);
}

function describeField({ field, before, after, hidden }: FieldChange): string {
  if (hidden === true) return `${field}: (not shown)`;
  const now = after === undefined ? '(removed)' : JSON.stringify(after);
  return `${field}: ${before === undefined ? '' : `${JSON.stringify(before)} -> `}${now}`;
}

function renderTables(result: PlanResult, paint: Paint): string {
  const { slos = [] } = result;
  const monitors = renderMonitors(result, paint);
  if (slos.length === 0) return monitors;
  const objectives = renderTable(slos, columnsFor<SloChange>('OBJECTIVE'), paint);
  return result.changes.length === 0 ? objectives : `${monitors}\n\n${objectives}`;
}

function columnsFor<Change extends Pick<MonitorChange, 'id' | 'action'>>(
  title: string,
): Column<Change>[] {
  return [
    {
      title: '',
      cell: ({ action }) => ({ text: MARKS[action].mark, colour: MARKS[action].colour }),
    },
    { title, cell: ({ id }) => id },
    { title: 'CHANGE', cell: ({ action }) => ({ text: action, colour: MARKS[action].colour }) },
  ];
}

function renderMonitors({ owner, changes }: PlanResult, paint: Paint): string {
  const isTaken = changes.some((change) => takenFrom(change, owner) !== '');
  const columns = columnsFor<MonitorChange>('MONITOR');
  const taken = { title: 'OWNER', cell: (change: MonitorChange) => takenFrom(change, owner) };
  return renderTable(changes, isTaken ? [...columns, taken] : columns, paint);
}

/** Empty if the owner does not change. */
function takenFrom({ action, previousOwner }: MonitorChange, owner: string): string {
  if (action === 'create' || previousOwner === owner) return '';
  return previousOwner === null
    ? `${owner}, previously unowned`
    : `${owner}, previously ${previousOwner}`;
}

/** `2 to create, 1 unchanged`, or `2 created, 1 unchanged` once it is done. */
export function summarise(result: PlanResult, isDone: boolean): string {
  const { changes, slos = [], resources = [] } = result;
  const all = [...changes, ...slos, ...resources.filter(({ action }) => action !== 'unchanged')];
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
  return summaries.length === 0 ? 'no monitors' : summaries.join(', ');
}
