/** Everything that is open, in one list, with what needs a person first. */
import { route } from '@trustmonitor/client';
import {
  outageStart,
  isIntendedGap,
  type DeclaredIncident,
  type IncidentResource,
} from '@trustmonitor/protocol';
import { useContext, useState } from 'react';
import { acknowledge } from '../api/actions.ts';
import { reloadAll, useFirstPage, useResource } from '../api/resource.ts';
import { INCIDENTS_REFRESH, MAX_OPEN, OPEN_GROUPS } from '../api/overview.ts';
import {
  groupKey,
  groupOf,
  labelAcknowledge,
  nameGroup,
  needsAnswer,
} from '../model/incident-group.ts';
import { shortReason } from '../model/reason.ts';
import { MAX_COUNTED, regionShare } from '../model/words.ts';
import { Link } from '../navigation.tsx';
import { ActionButton } from '../parts/act.tsx';
import { OpenLine, WhoHasIt } from '../parts/open-line.tsx';
import { gapWords } from '../recipients/gap-words.ts';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { IMPACTS, PHASES } from '../status-pages/labels.ts';
import { PostUpdate } from '../status-pages/post-update.tsx';
import { Firing } from '../warnings/firing.tsx';
import { WarningLine, useOpenWarnings } from '../warnings/list.tsx';

/** More would push the monitors off the screen. */
const MAX_LINES = 5;
const SLOWLY = { everyMs: 60_000 };

export function OpenNow({ incidents }: { readonly incidents: readonly IncidentResource[] }) {
  const { alerts } = useContext(Firing);
  const warnings = useOpenWarnings();
  const path = route('/v1/declared-incidents', { state: 'open', limit: MAX_COUNTED });
  const declared = useFirstPage(path, SLOWLY).data ?? [];
  const paging = [...useGroups(incidents), ...alerts].toSorted(
    (a, b) =>
      Number(a.acknowledged !== null) - Number(b.acknowledged !== null) ||
      b.openedAt.localeCompare(a.openedAt),
  );
  const all = [...paging, ...declared, ...warnings];
  const moreIncidents = Math.max(0, paging.length + declared.length - MAX_LINES);
  const moreWarnings = Math.max(0, all.length - MAX_LINES) - moreIncidents;
  return (
    <section className="open-lines" aria-label="Open now">
      {all.slice(0, MAX_LINES).map((one) => {
        if ('monitorName' in one) return <IncidentLine key={one.id} incident={one} />;
        if ('summary' in one) return <WarningLine key={one.id} warning={one} />;
        return <DeclaredLine key={one.id} declared={one} />;
      })}
      <GapLine />
      {all.length > MAX_LINES && (
        <p className="more">
          {moreIncidents > 0 && (
            <Link to={`${paths.incidents}?state=open`}>View {moreIncidents} more ongoing</Link>
          )}
          {moreWarnings > 0 && <Link to={paths.warnings}>View more warnings</Link>}
        </p>
      )}
    </section>
  );
}

/** One incident for each group: its oldest that needs an answer, or else its oldest. */
export function useGroups(incidents: readonly IncidentResource[]): IncidentResource[] {
  // A large group must not push an older outage out of the list.
  const others = useFirstPage(incidents.length < MAX_OPEN ? null : OPEN_GROUPS, INCIDENTS_REFRESH);
  const ranked = [...incidents, ...(others.data ?? [])]
    .filter(({ planned }) => planned !== true)
    .sort(
      (a, b) =>
        Number(needsAnswer(a)) - Number(needsAnswer(b)) || b.openedAt.localeCompare(a.openedAt),
    );
  return [...new Map(ranked.map((one) => [groupKey(one), one])).values()];
}

interface IncidentProps {
  readonly incident: IncidentResource;
  /** Instead of its group's. The line then leads to the incident itself. */
  readonly name?: string;
}

export function IncidentLine({ incident, name }: IncidentProps) {
  const mayWrite = useMay('incidents:write');
  const [isPosting, setPosting] = useState(false);
  const { id, reason, regionsDown, regions, acknowledged } = incident;
  const group = name === undefined ? groupOf(incident) : null;
  const isEverywhere = regionsDown.length === regions.length;
  const action =
    acknowledged === null ? (
      <ActionButton className="primary" work={() => acknowledge(incident).then(reloadAll)}>
        {labelAcknowledge(incident)}
      </ActionButton>
    ) : (
      <button type="button" aria-expanded={isPosting} onClick={() => setPosting(!isPosting)}>
        Post update
      </button>
    );
  return (
    <OpenLine
      tone={incident.verdict}
      name={name ?? nameGroup(incident)}
      to={group === null ? paths.incident(id) : paths.group(id)}
      what={
        (group !== null && group.open < group.size ? `${group.open} still down: ` : '') +
        shortReason(reason) +
        (isEverywhere ? '' : `, in ${regionShare(regionsDown.length, regions.length)}`)
      }
      since={outageStart(incident)}
      who={<WhoHasIt kind="incidents" alert={incident} />}
      action={mayWrite && action}
    >
      {isPosting && <PostUpdate incident={id} onDone={() => setPosting(false)} />}
    </OpenLine>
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
    ({ id, kind }) => kind !== 'no_verdict' && !isIntendedGap({ kind }) && id !== 'nobody/channels',
  );
  if (first === undefined) return null;
  return (
    <OpenLine
      tone="degraded"
      name="Gap in paging"
      to={`${paths.onCall}#gaps`}
      what={gapWords(first).summary}
      action={
        <Link to={`${paths.onCall}#gaps`} className="button">
          {others.length === 0 ? 'Show the gap' : `Show all ${others.length + 1} gaps`}
        </Link>
      }
    />
  );
}
