/** One line for each failure that only some regions see. */
import { useOpenIncidents } from '../api/overview.ts';
import { plural } from '../model/words.ts';
import { IncidentLine, useGroups } from '../overview/open-now.tsx';
import { OpenLine } from '../parts/open-line.tsx';
import { paths } from '../routes.ts';
import type { RegionalFailure } from './differences.ts';
import { nameRegions } from './health.ts';

/** The table of monitors shows the rest. */
const MAX_LINES = 3;

export function RegionalFailures({ failures }: { readonly failures: readonly RegionalFailure[] }) {
  const ids = new Set(failures.flatMap(({ monitors }) => monitors.map(({ monitor }) => monitor)));
  const open = (useOpenIncidents().data ?? []).filter(({ monitor }) => ids.has(monitor));
  const withIncident = new Set(open.map(({ monitor }) => monitor));
  const lines = [
    ...useGroups(open).map((incident) => <IncidentLine key={incident.id} incident={incident} />),
    ...failures.flatMap(({ regions, monitors, reason }) => {
      const [first, ...others] = monitors.filter(({ monitor }) => !withIncident.has(monitor));
      if (first === undefined) return [];
      const isAlone = others.length === 0;
      return (
        <OpenLine
          key={regions.join()}
          tone="partial"
          name={isAlone ? first.name : plural(others.length + 1, 'monitor')}
          to={isAlone ? paths.monitor(first.monitor) : `${paths.overview}?state=partial`}
          what={`${reason ?? 'Down'}, from ${nameRegions(regions)}`}
          action={null}
        />
      );
    }),
  ];
  return (
    <section className="open-lines" aria-label="Regional failures">
      {lines.slice(0, MAX_LINES)}
    </section>
  );
}
