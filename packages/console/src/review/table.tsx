/** The review's rows, sorted by the column that the address names. */
import {
  formatSpan,
  type AlertReview,
  type ReviewFigure,
  type ReviewRow,
} from '@trustmonitor/protocol';
import { useState } from 'react';
import { Link, setQuery, useQuery } from '../navigation.tsx';
import { Table } from '../parts/basics.tsx';
import { paths } from '../routes.ts';
import { NOISY_FROM, TuneButton } from '../what-if/tune-button.tsx';
import { FIGURES, FIGURE_NAMES, OpenFigure } from './behind-figure.tsx';

const FIRST_ROWS = 100;

type Column = ReviewFigure | 'name';

const KINDS: Partial<Record<ReviewRow['kind'], string>> = {
  slo: 'SLO',
  source: 'source',
  channel: 'channel',
};

interface TableProps {
  readonly by: AlertReview['by'];
  readonly rows: readonly ReviewRow[];
}

export function ReviewTable({ by, rows }: TableProps) {
  const [showsAll, setShowsAll] = useState(false);
  const sort = useQuery().get('sort') ?? '-pages';
  const sorted: Column = FIGURES.find((one) => one === sort.replace('-', '')) ?? 'name';
  const isDescending = sort.startsWith('-');
  const head = (column: Column, title: string) => {
    const isNextDescending = column === sorted ? !isDescending : column !== 'name';
    const onClick = () => setQuery({ sort: isNextDescending ? `-${column}` : column });
    return {
      title: (
        <button type="button" onClick={onClick}>
          {title}
          <span aria-hidden="true">{column === sorted && (isDescending ? ' ↓' : ' ↑')}</span>
        </button>
      ),
      ...(column !== 'name' && { className: 'figure' }),
      ...(column === sorted && { 'aria-sort': isDescending ? 'descending' : 'ascending' }),
    };
  };
  const columns = [
    head('name', by === 'monitor' ? 'Monitor' : 'Person'),
    ...FIGURES.map((figure) => head(figure, FIGURE_NAMES[figure])),
    ...(by === 'monitor' ? [{ title: <span className="spoken">Actions</span> }] : []),
  ];
  const shown = sortRows(rows, sorted, isDescending).slice(0, showsAll ? undefined : FIRST_ROWS);
  return (
    <>
      <Table columns={columns}>
        {shown.map((row) => (
          <Row key={row.id} by={by} row={row} />
        ))}
      </Table>
      {shown.length < rows.length && (
        <button type="button" onClick={() => setShowsAll(true)}>
          Show all {rows.length}
        </button>
      )}
    </>
  );
}

/** Rows without a figure come last in both directions. */
function sortRows(rows: readonly ReviewRow[], column: Column, isDescending: boolean): ReviewRow[] {
  const sign = isDescending ? -1 : 1;
  return rows.toSorted((a, b) => {
    if (column === 'name') return sign * a.name.localeCompare(b.name);
    const [first, second] = [a[column] ?? null, b[column] ?? null];
    if (first === null || second === null) return Number(first === null) - Number(second === null);
    return sign * (first - second);
  });
}

function Row({ by, row }: Pick<TableProps, 'by'> & { readonly row: ReviewRow }) {
  const { id, name, kind, monitor, isDeleted, timezone } = row;
  const of = by === 'monitor' ? { subject: id } : { recipient: id };
  const aside = [isDeleted && 'deleted', KINDS[kind], timezone].filter(Boolean).join(', ');
  return (
    <tr>
      <th scope="row">
        {monitor === null || isDeleted ? (
          <bdi>{name}</bdi>
        ) : (
          <Link to={paths.monitor(monitor)}>
            <bdi>{name}</bdi>
          </Link>
        )}{' '}
        {aside !== '' && <small className="muted">{aside}</small>}
      </th>
      {FIGURES.map((figure) => (
        <td key={figure} className="figure">
          <OpenFigure figure={figure} value={showFigure(row, figure)} {...of} />
        </td>
      ))}
      {by === 'monitor' && (
        <td>
          {kind === 'monitor' && monitor !== null && !isDeleted && row.pages >= NOISY_FROM && (
            <TuneButton id={monitor} name={name} />
          )}
        </td>
      )}
    </tr>
  );
}

function showFigure(row: ReviewRow, figure: ReviewFigure): number | string | null {
  const value = row[figure] ?? null;
  if (value === null || (figure === 'downMs' && value === 0)) return null;
  return figure === 'downMs' || figure === 'answerMs' ? formatSpan(value) : value;
}
