/** Says so wherever regions are listed that are only names for one machine. */
import type { RegionResource } from '@trustmonitor/protocol';

/** One sentence for each machine. */
export function describeSharedMachines(regions: readonly RegionResource[]): string[] {
  const machines = regions.flatMap(({ region, sharesMachineWith }) =>
    sharesMachineWith.length === 0 ? [] : [[region, ...sharesMachineWith].toSorted().join(', ')],
  );
  return [...new Set(machines)].map(
    (names) => `${names} run on one machine, so they are one point of view.`,
  );
}

export function SharedMachines({ regions }: { readonly regions: readonly RegionResource[] }) {
  return describeSharedMachines(regions).map((words) => (
    <p key={words} className="warn shared-machine">
      {words}
    </p>
  ));
}
