/** How an incident is shown wherever it is named: its tone, and how long its outage has lasted. */
import { outageLength, plannedLength, type IncidentResource } from '@trustmonitor/protocol';
import { useNow } from '../model/now.ts';
import { duration, roughly } from '../model/words.ts';
import type { Tone } from '../parts/mark.tsx';

export function toneOf({ state, verdict, planned }: IncidentResource): Tone {
  if (planned === true) return 'maintenance';
  return state === 'open' ? verdict : 'up';
}

export function Lasted({ incident }: { readonly incident: IncidentResource }) {
  if (incident.state === 'open') return <Lasting incident={incident} />;
  return <>{duration(outageLength(incident, 0))}</>;
}

function Lasting({ incident }: { readonly incident: IncidentResource }) {
  return <>{roughly(Math.max(0, outageLength(incident, useNow())))}</>;
}

/** The failing time in maintenance, which its length leaves out. */
export function Planned({ incident }: { readonly incident: IncidentResource }) {
  const plannedMs = plannedLength(incident);
  return plannedMs === 0 ? null : <>{` (${duration(plannedMs)} more were planned)`}</>;
}

/** Follows its length. */
export function Unobserved({
  incident: { unobservedMs },
}: {
  readonly incident: Pick<IncidentResource, 'unobservedMs'>;
}) {
  if (unobservedMs === undefined) return null;
  return (
    <span title="No check saw the target in this time, so it is not measured. The outage may have been longer.">
      {` (${duration(unobservedMs)} more not observed)`}
    </span>
  );
}
