/** Regions in one line, which opens to a map. */
import { useState } from 'react';
import { Link } from '../navigation.tsx';
import { Boundary } from '../parts/boundary.tsx';
import { Icon } from '../parts/icon.tsx';
import { lazyPart } from '../parts/lazy.tsx';
import { Mark } from '../parts/mark.tsx';
import { paths } from '../routes.ts';
import type { MapProps } from './map.tsx';
import { toneOf } from '../fleet/region-tone.ts';
import { SharedMachines } from '../parts/shared-machines.tsx';

/** Lazy: the map data is larger than the rest of the page. */
const OverviewMap = lazyPart(
  async () => (await import('./map.tsx')).OverviewMap,
  <div className="map-card waiting" />,
);

const KEY = 'map';

export function RegionStrip({ regions, monitors }: MapProps) {
  const [isOpen, setOpen] = useState(() => window.localStorage.getItem(KEY) === 'open');
  const toggle = (): void => {
    window.localStorage.setItem(KEY, isOpen ? 'closed' : 'open');
    setOpen(!isOpen);
  };
  if (regions.length === 0) return null;
  return (
    <section className="region-strip" aria-label="Regions">
      <div className="line">
        <ul>
          {regions.map((region) => {
            const shown = toneOf(region, 'up');
            return (
              <li key={region.region} data-strip-region={region.region} className={`tone-${shown}`}>
                <Mark tone={shown} label={shown === 'up' ? 'online' : shown} size={12} />
                <Link to={paths.regions}>{region.region}</Link>
                {region.alive === 0 && <span>offline</span>}
              </li>
            );
          })}
        </ul>
        <button type="button" className="quiet" aria-expanded={isOpen} onClick={toggle}>
          <Icon name="map" /> {isOpen ? 'Hide map' : 'Map'}
        </button>
      </div>
      {isOpen && (
        <Boundary>
          <OverviewMap regions={regions} monitors={monitors} />
        </Boundary>
      )}
      <SharedMachines regions={regions} />
    </section>
  );
}
