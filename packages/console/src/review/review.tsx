/** Alerts → Review: who was paged in a period, and by what. */
import { route } from '@trustmonitor/client';
import { REVIEW_CSV, formatSpan, type AlertReview } from '@trustmonitor/protocol';
import { usePeriodQuery } from '../api/period.ts';
import { useLastSeen, useResource } from '../api/resource.ts';
import { setQuery, useQuery } from '../navigation.tsx';
import { Choice, Empty, LoadState, PageHead } from '../parts/basics.tsx';
import { Figure } from '../parts/figure.tsx';
import { CsvButton } from '../period/csv-button.tsx';
import { PeriodControl } from '../period/period-control.tsx';
import { usePeriod } from '../period/use-period.ts';
import { OWN_ZONE } from '../recipients/times.ts';
import { BehindFigure, OpenFigure } from './behind-figure.tsx';
import { ReviewTable } from './table.tsx';
import { WeekGrid } from './week-grid.tsx';

const BY = [
  ['monitor', 'By monitor'],
  ['person', 'By person'],
] as const;

interface ReviewProps {
  readonly review: AlertReview;
}

export function ReviewPage() {
  const period = usePeriod('30d');
  const by = useQuery().get('by') === 'person' ? 'person' : 'monitor';
  const asked = { ...usePeriodQuery(period), by, timezone: OWN_ZONE } as const;
  const read = useResource(route('/v1/alert-review', asked));
  const last = useLastSeen(read);
  const review = read.error === null ? last : read.data;
  return (
    <>
      <PageHead title="Review" actions={<PeriodControl period={period} />} />
      <LoadState of={{ ...read, data: review }} />
      {review !== null && (
        <div className="tab-content review" aria-busy={read.data === null}>
          {review.notes.map((note) => (
            <p key={note} className="explanation stands-out">
              {note}
            </p>
          ))}
          <section className="section review-totals" aria-label="Totals">
            <Totals review={review} />
            <WeekGrid grid={review.grid} />
          </section>
          <section className="section" aria-label="Pages in detail">
            <div className="tab-bar">
              <Choice label="Rows" value={by} options={BY} onValue={(to) => setQuery({ by: to })} />
              <CsvButton
                name={`pages-by-${review.by}`}
                columns={REVIEW_CSV}
                read={() => Promise.resolve(review.data)}
              />
            </div>
            {review.data.length === 0 ? (
              <Empty>No pages in this period</Empty>
            ) : (
              <ReviewTable by={review.by} rows={review.data} />
            )}
          </section>
          {read.data !== null && <BehindFigure review={review} />}
        </div>
      )}
    </>
  );
}

function Totals({ review }: ReviewProps) {
  const { pages, atNight, atNightBy, answerMs, unanswered, falseAlarms = 0 } = review;
  const others = atNight - atNightBy.reduce((sum, one) => sum + one.pages, 0);
  const answer = answerMs === null ? null : formatSpan(answerMs);
  return (
    <dl className="figures">
      <Figure name="Pages" value={<OpenFigure figure="pages" value={pages} />}>
        {!review.isCut && <Before review={review} />}
      </Figure>
      <Figure name="At night" value={<OpenFigure figure="atNight" value={atNight} />}>
        {atNightBy.map(({ id, name, pages: count }, i) => (
          <span key={id}>
            {i > 0 && ', '}
            <bdi>{name}</bdi> {count}
          </span>
        ))}
        {others > 0 && `, others ${others}`}
        {atNight === 0 && '22:00 to 07:00'}
      </Figure>
      <Figure name="Time to answer" value={<OpenFigure figure="answerMs" value={answer} />}>
        median
      </Figure>
      <Figure name="Ended unanswered" value={<OpenFigure figure="unanswered" value={unanswered} />}>
        not acknowledged
      </Figure>
      {falseAlarms > 0 && (
        <Figure
          name="False alarm pages"
          value={<OpenFigure figure="falseAlarms" value={falseAlarms} />}
        >
          marked afterwards
        </Figure>
      )}
    </dl>
  );
}

/** The count of the equally long period before, if all of that is kept. */
function Before({ review: { from, to } }: ReviewProps) {
  const start = new Date(Math.max(0, 2 * Date.parse(from) - Date.parse(to))).toISOString();
  const { data } = useResource(route('/v1/alert-review', { from: start, to: from }));
  return data === null || data.isCut ? null : `${data.pages} in the period before`;
}
