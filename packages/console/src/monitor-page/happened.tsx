/** The outages, deployments, maintenance and edits of a period, newest first. */
import {
  CORRECTION_NAMES,
  findMark,
  outageLength,
  type IncidentResource,
  type MonitorPeriod,
} from '@trustmonitor/protocol';
import { useState } from 'react';
import { useNow } from '../model/now.ts';
import { linkPeriod, type Period } from '../model/period.ts';
import { shortReason } from '../model/reason.ts';
import { clockOf, lasted, regionShare } from '../model/words.ts';
import { Link } from '../navigation.tsx';
import { Section } from '../parts/basics.tsx';
import { Person } from '../parts/person.tsx';
import { paths } from '../routes.ts';

const FIRST_ROWS = 8;

interface HappenedProps {
  readonly shown: MonitorPeriod;
  readonly period: Period;
  readonly incidents: readonly IncidentResource[];
}

export function WhatHappened({ shown: { monitor, events }, period, incidents }: HappenedProps) {
  const [isWhole, setWhole] = useState(false);
  const rows = [
    ...incidents.map((one) => ({ key: one.id, at: one.beganAt, what: <Outage {...one} /> })),
    ...events.map(({ kind, at, until, summary }, i) => ({
      key: `${kind} ${i}`,
      at,
      what: (
        <span>
          <bdi>{summary}</bdi>
          {until !== null && `, until ${clockOf(new Date(until))}`}
        </span>
      ),
    })),
  ].toSorted((a, b) => b.at.localeCompare(a.at));
  if (rows.length === 0) return null;
  const all = linkPeriod(paths.incidents, period, { monitor });
  return (
    <Section
      title="What happened"
      aside={incidents.length > 0 && <Link to={all}>View incidents</Link>}
    >
      <ul className="happened">
        {rows.slice(0, isWhole ? undefined : FIRST_ROWS).map(({ key, at, what }) => (
          <li key={key}>
            <time dateTime={at}>{clockOf(new Date(at))}</time>
            {what}
          </li>
        ))}
      </ul>
      {!isWhole && rows.length > FIRST_ROWS && (
        <button type="button" className="quiet" onClick={() => setWhole(true)}>
          Show all {rows.length}
        </button>
      )}
    </Section>
  );
}

function Outage(incident: IncidentResource) {
  const { id, state, kind, planned, reason, regionsDown, regions, acknowledged } = incident;
  const nowMs = useNow(state === 'open' ? 1_000 : 60_000);
  const mark = findMark(incident);
  const name = planned === true ? 'In maintenance' : kind === 'down' ? 'Down' : 'Partly down';
  return (
    <>
      <span className={`tone-${planned === true || mark !== null ? 'maintenance' : kind}`}>
        <Link to={paths.incident(id)} className="name">
          {name} for {lasted(outageLength(incident, nowMs))}
          {state === 'open' && ' so far'}
          {mark !== null && ` (${CORRECTION_NAMES[mark]})`}
        </Link>
        {' · '}
        <bdi>{shortReason(reason)}</bdi>
        {regions.length > 1 && ` · ${regionShare(regionsDown.length, regions.length)}`}
        {acknowledged !== null && (
          <>
            {' · '}Acknowledged by <Person actor={acknowledged.by} />
          </>
        )}
      </span>
      <Link to={paths.evidence(id)}>Evidence</Link>
    </>
  );
}
