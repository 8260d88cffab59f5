/** Each region's own health. Its name opens its settings. */
import type { AgentResource, RegionHour, RegionResource } from '@trustmonitor/protocol';
import { useMemo, useState } from 'react';
import { HistoryStrip } from '../overview/strip.tsx';
import { Table, numeric } from '../parts/basics.tsx';
import { Icon } from '../parts/icon.tsx';
import { Mark } from '../parts/mark.tsx';
import { Moment } from '../parts/time.tsx';
import { drawDay, judgeRegion } from './health.ts';
import { RegionSettings } from './region-settings.tsx';
import { serverNow } from '../model/server-time.ts';
import { regionWords } from '../model/region-name.ts';

interface Props {
  readonly agents: readonly AgentResource[];
  readonly hours: readonly RegionHour[] | undefined;
  readonly reload: () => void;
}

const COLUMNS = [
  'Region',
  'Own health',
  { title: 'What it saw, 24 h', className: 'day' },
  ...numeric('Agents'),
  'Version',
];

export function RegionTable({
  regions,
  ...rest
}: Props & { readonly regions: readonly RegionResource[] }) {
  return (
    <Table className="region-table" columns={COLUMNS}>
      {regions.map((region) => (
        <RegionRow key={region.region} region={region} {...rest} />
      ))}
    </Table>
  );
}

function RegionRow({ region, agents, hours, reload }: Props & { readonly region: RegionResource }) {
  const [isOpen, setOpen] = useState(false);
  const { region: name, group, alive, quarantine } = region;
  const { tone, words } = judgeRegion(region, agents);
  const day = useMemo(() => hours && drawDay(name, hours, serverNow()), [name, hours]);
  const versions = new Set(
    agents.flatMap((one) => (one.region === name ? (one.version?.split('+')[0] ?? []) : [])),
  );
  return (
    <>
      <tr className="region-row">
        <th scope="row">
          <button
            type="button"
            aria-label={`Settings of ${regionWords(region)}`}
            aria-expanded={isOpen}
            onClick={() => setOpen(!isOpen)}
          >
            <Icon name="chevron" /> <bdi>{regionWords(region)}</bdi>
          </button>{' '}
          <span className="muted">
            {region.private === true ? 'private' : group !== name && group}
          </span>
        </th>
        <td className={`health tone-${tone}`}>
          <Mark tone={tone} label="" size={14} /> {words}
        </td>
        <td className="day">{day && <HistoryStrip label={`${name} by hour`} cells={day} />}</td>
        <td className="figure" data-label="Agents">
          {alive < region.agents ? `${alive} of ${region.agents}` : alive}
        </td>
        <td data-label="Version">{[...versions].sort().join(', ') || '–'}</td>
      </tr>
      {isOpen && (
        <tr>
          <td colSpan={COLUMNS.length}>
            <div className="region-settings" role="group" aria-label={name}>
              {quarantine !== null && quarantine.reason !== 'lost' && (
                <p className="warn">
                  Quarantined since <Moment at={quarantine.since} show="clock" />. It has passed{' '}
                  {Math.min(quarantine.agreeing, quarantine.needed)} of {quarantine.needed} test
                  checks.
                </p>
              )}
              <RegionSettings region={region} reload={reload} />
            </div>
          </td>
        </tr>
      )}
    </>
  );
}
