/** What can be changed about one region. */
import { RegionDrain } from './drain.tsx';
import { RegionPlace, type RegionProps } from './region-place.tsx';

export function RegionSettings({ region, reload }: RegionProps) {
  return (
    <>
      <RegionDrain region={region} reload={reload} />
      <RegionPlace region={region} reload={reload} />
    </>
  );
}
