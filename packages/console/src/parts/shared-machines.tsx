/** Says so wherever regions are listed that are only names for one machine. */
import type { RegionResource } from '@trustmonitor/protocol';

export function SharedMachines({ regions }: { readonly regions: readonly RegionResource[] }) {
  const machines = regions.flatMap(({ region, sharesMachineWith = [] }) =>
    sharesMachineWith.length === 0 ? [] : [[region, ...sharesMachineWith].toSorted().join(', ')],
  );
  return [...new Set(machines)].map((names) => (
    <p key={names} className="warn shared-machine">
      {names} run on one machine, so they are one point of view.
    </p>
  ));
}
