/** The Regions page: is it the targets or the regions, and where? Below that, the agents. */
import type { AgentResource, RegionResource } from '@trustmonitor/protocol';
import { useMemo, useRef, useState } from 'react';
import { isVoting, useRegionsRead } from '../api/regions.ts';
import { useAll } from '../api/resource.ts';
import { plural } from '../model/words.ts';
import { RegionMarks } from '../overview/map.tsx';
import { ErrorMessage, LoadState, PageHead, Section } from '../parts/basics.tsx';
import { Icon } from '../parts/icon.tsx';
import { Mark } from '../parts/mark.tsx';
import { SharedMachines } from '../parts/shared-machines.tsx';
import { useMay } from '../session.tsx';
import { Addresses } from './addresses.tsx';
import { AgentUpgrade } from './agent-upgrade.tsx';
import { Agents } from './agents.tsx';
import { BorrowedPlaces } from './borrowed.tsx';
import { Comparison, useComparison } from './comparison.tsx';
import { findRegionalFailures, type RegionalFailure } from './differences.ts';
import { describeQuorum, judgeAll, judgeRegion, type Health } from './health.ts';
import { Invite } from './invite.tsx';
import { RegionTable } from './region-table.tsx';
import { RegionalFailures } from './regional-failures.tsx';
import { Unvouched } from './unvouched.tsx';

export function RegionsPage() {
  const read = useRegionsRead();
  const mayWrite = useMay('agents:write');
  const agents = useAll('/v1/agents', 1_000, {
    everyMs: 5_000,
    on: ({ type }) => type.startsWith('agent.'),
  });
  const [now, day] = [useComparison('now'), useComparison('day')];
  const failures = useMemo(() => findRegionalFailures(now.data?.data ?? []), [now.data]);
  const invite = useRef<HTMLDivElement>(null);
  const all = (read.data ?? []).toSorted(
    (a, b) => Number(a.private === true) - Number(b.private === true),
  );
  const regions = all.filter(isVoting);
  const fleet = { regions, agents: agents.data ?? [] };
  // No headline is better than an outdated one.
  const isKnown = [read, agents, now].every(({ data, error }) => data !== null && error === null);
  const goToInvite = (): void => {
    invite.current?.scrollIntoView();
    invite.current?.querySelector('button')?.focus();
  };
  return (
    <>
      <Head
        {...fleet}
        health={isKnown ? judgeAll(all, fleet.agents, now.data?.data ?? []) : null}
        onAdd={mayWrite ? goToInvite : null}
      />
      <LoadState of={agents} />
      <ErrorMessage error={agents.error === null ? read.error : null} retry={read.reload} />
      {failures.length > 0 && <RegionalFailures failures={failures} />}
      {agents.data !== null && <AgentUpgrade agents={agents.data} />}
      <Unvouched agents={fleet.agents} />
      <SharedMachines regions={regions} />
      {all.length > 0 && agents.data !== null && (
        <section className="section region-health" aria-label="Health of the regions">
          <RegionTable {...fleet} regions={all} hours={day.data?.hours} reload={read.reload} />
          <RegionMap {...fleet} failures={failures} />
        </section>
      )}
      <Comparison regions={regions.map(({ region }) => region)} now={now} day={day} />
      {agents.data !== null && (
        <Section title="Agents" aside={plural(agents.data.length, 'agent')}>
          <Agents agents={agents.data} mayWrite={mayWrite} reload={agents.reload} />
        </Section>
      )}
      <BorrowedPlaces />
      <div ref={invite}>{mayWrite && agents.data !== null && <Invite agents={agents.data} />}</div>
    </>
  );
}

interface Fleet {
  readonly regions: readonly RegionResource[];
  readonly agents: readonly AgentResource[];
}

interface HeadProps extends Fleet {
  readonly health: Health | null;
  readonly onAdd: (() => void) | null;
}

function Head({ regions, agents, health, onAdd }: HeadProps) {
  const [showsAddresses, setShowsAddresses] = useState(false);
  return (
    <>
      <PageHead
        isInline
        title={
          health === null ? (
            'Regions'
          ) : (
            <>
              <Mark tone={health.tone} size={22} label="" /> {health.words}
            </>
          )
        }
        lead={regions.length > 0 && <p>{describeQuorum(regions)}</p>}
        actions={
          <>
            <button
              type="button"
              aria-expanded={showsAddresses}
              onClick={() => setShowsAddresses(!showsAddresses)}
            >
              {showsAddresses ? 'Hide' : 'Show'} addresses
            </button>
            {onAdd !== null && (
              <button type="button" className="primary" onClick={onAdd}>
                <Icon name="plus" /> Add agent or region
              </button>
            )}
          </>
        }
      />
      {showsAddresses && <Addresses agents={agents} />}
    </>
  );
}

function RegionMap({
  regions,
  agents,
  failures,
}: Fleet & { readonly failures: readonly RegionalFailure[] }) {
  const failing = new Set(failures.flatMap((one) => one.regions));
  const placed = regions
    .filter(({ location }) => location !== null)
    .map((region) => ({
      region,
      tone: failing.has(region.region) ? 'down' : judgeRegion(region, agents).tone,
      lastMs: null,
    }));
  const unplaced = regions.flatMap(({ region, location }) => (location === null ? region : []));
  return (
    <div>
      <RegionMarks placed={placed} hovered={null} />
      {unplaced.length > 0 && (
        <p className="muted">
          Not on the map: {unplaced.join(', ')}. Open a region to set its location.
        </p>
      )}
    </div>
  );
}
