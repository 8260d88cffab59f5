/** The first lines of the list of alerts, with declared incidents and gaps in paging. */
import { route } from '@trustmonitor/client';
import type { DeclaredIncident } from '@trustmonitor/protocol';
import { useContext } from 'react';
import { useFirstPage, useResource } from '../api/resource.ts';
import { MAX_COUNTED } from '../model/words.ts';
import { Link } from '../navigation.tsx';
import { OpenLine } from '../parts/open-line.tsx';
import { gapWords } from '../recipients/gap-words.ts';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { IMPACTS, PHASES } from '../status-pages/labels.ts';
import { OpenAlerts } from '../api/alerts.ts';
import { isUrgent } from '../model/alert.ts';
import { AlertLine } from '../responding/line.tsx';

/** More would push the monitors off the screen. */
const MAX_LINES = 5;
const SLOWLY = { everyMs: 60_000 };

export function OpenNow() {
  const { alerts: open } = useContext(OpenAlerts);
  // The overview shows gaps, lost regions and shortages in its own ways.
  const alerts = open.filter((one) => one.kind !== 'notice');
  const path = route('/v1/declared-incidents', { state: 'open', limit: MAX_COUNTED });
  const declared = useFirstPage(path, SLOWLY).data ?? [];
  const all = [...alerts.filter(isUrgent), ...declared, ...alerts.filter((one) => !isUrgent(one))];
  const rest = all.slice(MAX_LINES);
  const more = rest.filter((one) => 'whoKnows' in one).length;
  return (
    <section className="open-lines" aria-label="Open now">
      {all
        .slice(0, MAX_LINES)
        .map((one) =>
          'whoKnows' in one ? (
            <AlertLine key={one.id} alert={one} />
          ) : (
            <DeclaredLine key={one.id} declared={one} />
          ),
        )}
      <GapLine />
      {rest.length > 0 && (
        <p className="more">
          {more > 0 && (
            <Link to={paths.alerts}>
              View {open.length < MAX_COUNTED ? more : `${more}+`} more{' '}
              {more === 1 ? 'alert' : 'alerts'}
            </Link>
          )}
          {rest.some((one) => 'impact' in one) && (
            <Link to={`${paths.incidents}?state=open`}>View declared incidents</Link>
          )}
        </p>
      )}
    </section>
  );
}

function DeclaredLine({ declared }: { readonly declared: DeclaredIncident }) {
  const { id, title, impact, phase, openedAt } = declared;
  return (
    <OpenLine
      tone={impact === 'none' ? 'up' : impact}
      name={title}
      to={paths.declared(id)}
      what={`Declared: ${IMPACTS[impact]}`}
      since={openedAt}
      who={phase !== null && PHASES[phase]}
      action={
        <Link to={paths.declared(id)} className="button">
          View
        </Link>
      }
    />
  );
}

function GapLine() {
  const path = useMay('channels:read') ? '/v1/gaps' : null;
  // The overview shows unknown monitors itself, and asks for the first channel.
  const [first, ...others] = (useResource(path, SLOWLY).data?.data ?? []).filter(
    ({ id, kind }) => kind !== 'no_verdict' && id !== 'nobody/channels',
  );
  if (first === undefined) return null;
  return (
    <OpenLine
      tone="degraded"
      name={first.kind === 'empty_selector' ? 'Empty selector' : 'Paging problem'}
      to={`${paths.onCall}#gaps`}
      what={gapWords(first).summary}
      action={
        <Link to={`${paths.onCall}#gaps`} className="button">
          {others.length === 0 ? 'Show the problem' : `Show all ${others.length + 1} problems`}
        </Link>
      }
    />
  );
}
