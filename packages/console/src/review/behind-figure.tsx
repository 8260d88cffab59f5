/** The alerts behind one figure of the review. The address names the figure, so that Back from an alert returns to them. */
import { route } from '@trustmonitor/client';
import {
  CORRECTION_NAMES,
  formatSpan,
  type AlertReview,
  type ReviewFigure,
  type ReviewedAlert,
} from '@trustmonitor/protocol';
import { lasted } from '../model/words.ts';
import { Link, setQuery, useQuery } from '../navigation.tsx';
import { Empty, LoadState } from '../parts/basics.tsx';
import { Dialog } from '../parts/dialog.tsx';
import { More, useList } from '../parts/more.tsx';
import { Moment } from '../parts/time.tsx';
import { DAYS } from '../parts/weekdays.ts';
import { OWN_ZONE } from '../recipients/times.ts';
import { paths } from '../routes.ts';

export const FIGURE_NAMES: Record<ReviewFigure, string> = {
  pages: 'Pages',
  atNight: 'At night',
  unanswered: 'Ended unanswered',
  falseAlarms: 'False alarm pages',
  incidents: 'Incidents',
  downMs: 'Downtime',
  answerMs: 'Time to answer',
};
export const FIGURES = Object.keys(FIGURE_NAMES) as ReviewFigure[];

interface Chosen {
  readonly figure: ReviewFigure;
  readonly subject?: string | undefined;
  readonly recipient?: string | undefined;
  readonly weekday?: number | undefined;
  readonly hour?: number | undefined;
}

const PARAMETERS = ['figure', 'subject', 'recipient', 'weekday', 'hour'] as const;

/** Null closes the list. */
export function openFigure(chosen: Chosen | null): void {
  setQuery(
    Object.fromEntries(PARAMETERS.map((name) => [name, chosen?.[name]?.toString() ?? null])),
  );
}

function useChosen(): Chosen | null {
  const query = useQuery();
  const figure = FIGURES.find((one) => one === query.get('figure'));
  const [subject, recipient] = ['subject', 'recipient'].map((name) => query.get(name) ?? undefined);
  const [weekday, hour] = ['weekday', 'hour'].map((name) =>
    query.has(name) ? Number(query.get(name)) : undefined,
  );
  return figure === undefined ? null : { figure, subject, recipient, weekday, hour };
}

export const nameHour = (hour: number): string => `${String(hour).padStart(2, '0')}:00`;

export const nameSlot = (weekday: number, hour: number): string =>
  `${DAYS[weekday]?.[1] ?? ''} ${nameHour(hour)} to ${nameHour(hour + 1)}`;

/** A figure that opens its alerts, if it has any. */
export function OpenFigure({
  value,
  ...chosen
}: Chosen & { readonly value: number | string | null }) {
  if (value === null || value === 0) return <span className="muted">{value ?? '–'}</span>;
  return (
    <button type="button" aria-haspopup="dialog" onClick={() => openFigure(chosen)}>
      {value}
    </button>
  );
}

export function BehindFigure({ review }: { readonly review: AlertReview }) {
  const chosen = useChosen();
  if (chosen === null) return null;
  const { figure, subject, recipient, weekday, hour } = chosen;
  const about =
    weekday !== undefined && hour !== undefined
      ? nameSlot(weekday, hour)
      : review.data.find(({ id }) => id === (subject ?? recipient))?.name;
  const close = () => openFigure(null);
  return (
    <Dialog
      title={
        <>
          {FIGURE_NAMES[figure]}
          {about !== undefined && (
            <>
              : <bdi>{about}</bdi>
            </>
          )}
        </>
      }
      onClose={close}
    >
      <p className="actions">
        <button type="button" onClick={close}>
          Close
        </button>
      </p>
      <Alerts {...chosen} from={review.from} to={review.to} />
    </Dialog>
  );
}

function Alerts(asked: Chosen & Pick<AlertReview, 'from' | 'to'>) {
  const list = useList(route('/v1/alert-review/alerts', { ...asked, timezone: OWN_ZONE }), 100, {});
  return (
    <>
      <LoadState of={list} />
      {list.data?.length === 0 && <Empty>No alerts</Empty>}
      <ul className="reviewed">
        {list.data?.map((alert) => (
          <Alert key={alert.id} {...alert} />
        ))}
      </ul>
      <More list={list} what="alerts" />
    </>
  );
}

function Alert({ id, record, title, since, resolvedAt, outageMs, markedAs, pages }: ReviewedAlert) {
  const length = resolvedAt && lasted(outageMs ?? Date.parse(resolvedAt) - Date.parse(since));
  return (
    <li>
      <Link to={paths[record ?? 'alert'](id)}>
        <bdi>{title}</bdi>
      </Link>
      <p>
        <Moment at={since} />, {length === null ? 'still open' : `for ${length}`}
        {markedAs && `, marked as ${CORRECTION_NAMES[markedAs]}`}
      </p>
      {pages.map(({ at, to, isAtNight, answerMs }, i) => (
        <p key={i} className="muted">
          Paged <bdi>{to}</bdi> on <Moment at={at} />
          {isAtNight && ', in their night'};{' '}
          {answerMs === null ? 'not acknowledged' : `acknowledged after ${formatSpan(answerMs)}`}
        </p>
      ))}
    </li>
  );
}
