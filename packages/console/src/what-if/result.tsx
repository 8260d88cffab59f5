/** What an edit would have done to past pages: the figure, a bar for each outage, and those that would not have paged. */
import type { Replay, ReplayedOutage } from '@trustmonitor/protocol';
import { lasted, plural } from '../model/words.ts';
import { Link } from '../navigation.tsx';
import { Folded } from '../parts/fold.tsx';
import { Moment } from '../parts/time.tsx';
import { paths } from '../routes.ts';

const LISTS = [
  ['spared', 'would not have paged'],
  ['uncertain', 'may not have paged, depending on timing'],
  ['added', 'did not page, and now may'],
] as const;
const MAX_BARS = 60;

export function ReplayResult({ replay }: { readonly replay: Replay }) {
  const { summary, pages, outages, leftOut } = replay;
  const [, figure = summary, rest = ''] = /^([^,]*,)(.*)$/.exec(summary) ?? [];
  const hasChanges = outages.some(({ outcome }) => outcome !== 'paged' && outcome !== 'quiet');
  const namesMonitors = new Set(outages.map(({ monitor }) => monitor)).size > 1;
  return (
    <>
      <p className="replay-figure">
        {pages === null ? (
          summary
        ) : (
          <>
            <b>{figure}</b>
            {rest}
          </>
        )}
      </p>
      {hasChanges && <Bars outages={outages.slice(-MAX_BARS)} />}
      {LISTS.map(([outcome, words]) => {
        const some = outages.filter((one) => one.outcome === outcome);
        if (some.length === 0) return null;
        return (
          <Folded key={outcome} title={`${plural(some.length, 'outage')} ${words}`}>
            <ul className="replay-list">
              {some.map((one) => (
                <Outage key={one.monitor + one.beganAt} {...one} isNamed={namesMonitors} />
              ))}
            </ul>
          </Folded>
        );
      })}
      {leftOut.map((note) => (
        <p key={note} className="muted">
          {note}
        </p>
      ))}
    </>
  );
}

function Bars({ outages }: { readonly outages: readonly ReplayedOutage[] }) {
  const longestMs = Math.max(1, ...outages.map(({ durationMs }) => durationMs));
  return (
    <div>
      <div className="replay-bars" aria-hidden>
        {outages.map(({ monitor, beganAt, durationMs, outcome }) => (
          <i
            key={monitor + beganAt}
            data-outcome={outcome}
            title={lasted(durationMs)}
            style={{ height: `${100 * Math.sqrt(durationMs / longestMs)}%` }}
          />
        ))}
      </div>
      <p className="muted">
        Each bar is an outage, and longer ones are higher. Red ones would have paged, grey ones not
        {outages.some(({ outcome }) => outcome === 'uncertain' || outcome === 'added') &&
          ', and yellow ones may have'}
        .
      </p>
    </div>
  );
}

function Outage({
  name,
  incident,
  beganAt,
  durationMs,
  isNamed,
}: ReplayedOutage & { readonly isNamed: boolean }) {
  const when = <Moment at={beganAt} />;
  return (
    <li>
      {incident === null ? when : <Link to={paths.incident(incident)}>{when}</Link>}
      {isNamed && (
        <>
          {' · '}
          <bdi>{name}</bdi>
        </>
      )}
      {` · ${lasted(durationMs)}`}
    </li>
  );
}
