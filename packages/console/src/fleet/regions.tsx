/** Regions, their agents, and adding agents. */
import type { RegionResource } from '@trustmonitor/protocol';
import { useRegionsRead } from '../api/regions.ts';
import { useAll } from '../api/resource.ts';
import { percent, plural } from '../model/words.ts';
import { LoadState, PageHead, Section } from '../parts/basics.tsx';
import { Mark, type Tone } from '../parts/mark.tsx';
import { Moment } from '../parts/time.tsx';
import { useMay } from '../session.tsx';
import { Agents } from './agents.tsx';
import { BorrowedPlaces } from './borrowed.tsx';
import { Invite } from './invite.tsx';
import type { RegionProps } from './region-place.tsx';
import { RegionSettings } from './region-settings.tsx';
import { SharedMachines } from '../parts/shared-machines.tsx';

export function RegionsPage() {
  const regions = useRegionsRead();
  const mayWrite = useMay('agents:write');
  const agents = useAll('/v1/agents', 1_000, {
    everyMs: 5_000,
    on: ({ type }) => type.startsWith('agent.'),
  });
  return (
    <>
      <PageHead
        title="Regions and agents"
        lead="Your checks run from here. Regions at the same provider count as one when they confirm an outage."
      />
      <LoadState of={agents} />
      <SharedMachines regions={regions.data ?? []} />
      <ul className="region-cards">
        {(regions.data ?? []).map((region) => (
          <RegionCard key={region.region} region={region} reload={regions.reload} />
        ))}
      </ul>
      {agents.data !== null && (
        <Section title="Agents" aside={plural(agents.data.length, 'agent')}>
          <Agents agents={agents.data} mayWrite={mayWrite} reload={agents.reload} />
        </Section>
      )}
      <BorrowedPlaces />
      {mayWrite && agents.data !== null && <Invite agents={agents.data} />}
    </>
  );
}

function RegionCard({ region, reload }: RegionProps) {
  const { alive, agents, quarantine, flagged, agreement, group } = region;
  const tone = toneOf(region);
  return (
    <li className={`card tone-${tone}`}>
      <h2>
        <Mark tone={tone} label={alive > 0 ? 'alive' : 'no agents'} /> {region.region}
      </h2>
      {group !== region.region && <p className="muted">Provider: {group}</p>}
      <p>
        {alive < agents && `${alive} of `}
        {plural(agents, 'agent')} online · agreement {percent(agreement)}
      </p>
      {flagged > 0 && <p className="warn">{plural(flagged, 'agent')} unreliable</p>}
      {quarantine !== null && (
        <p className="warn">
          in quarantine ({quarantine.reason}) since <Moment at={quarantine.since} show="clock" />:{' '}
          {quarantine.agreeing} of {quarantine.needed} results agree again
        </p>
      )}
      <RegionSettings region={region} reload={reload} />
    </li>
  );
}

function toneOf({ drain, quarantine, alive }: RegionResource): Tone {
  if (drain !== null) return 'paused';
  if (quarantine !== null) return 'partial';
  return alive > 0 ? 'up' : 'unknown';
}
