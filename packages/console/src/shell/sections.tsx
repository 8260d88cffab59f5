/** The navigation: the sections in the rail, and the pages of the current one as tabs. */
import type { Scope } from '@trustmonitor/protocol';
import { cappedCount } from '../model/words.ts';
import { Link } from '../navigation.tsx';
import { Icon, type IconName } from '../parts/icon.tsx';
import { TEAM_PAGES, paths, routeOf, type Route } from '../routes.ts';
import { may, useIsLimited, useSession } from '../session.tsx';

type Page = Route['page'];

interface Section {
  readonly title: string;
  readonly icon: IconName;
  /** The section opens at the first one that the user may see. */
  readonly tabs: readonly (readonly [to: string, title: string, scope?: Scope])[];
  /** The pages below the tabs. */
  readonly details?: readonly Page[];
}

const SECTIONS: readonly Section[] = [
  {
    title: 'Monitors',
    icon: 'overview',
    tabs: [
      [paths.overview, 'Overview'],
      [paths.clients, 'Clients'],
      [paths.check, 'Run a check'],
      [paths.deployments, 'Deployments'],
      [paths.traffic, 'Traffic'],
    ],
    details: ['monitor', 'new-monitor', 'editor', 'monitor-group', 'client', 'import'],
  },
  {
    title: 'Alerts',
    icon: 'incident',
    tabs: [
      [paths.alerts, 'Open'],
      [paths.pastAlerts, 'Past'],
      [paths.review, 'Review'],
      [paths.incidents, 'Incidents'],
      [paths.maintenance, 'Silences and maintenance'],
    ],
    details: ['incident', 'group', 'evidence', 'declare', 'declared', 'alert', 'warning'],
  },
  { title: 'Regions', icon: 'regions', tabs: [[paths.regions, 'Regions']] },
  {
    title: 'Channels',
    icon: 'bell',
    tabs: [
      [paths.notifications, 'Channels and routing'],
      [paths.sources, 'Sources', 'channels:read'],
    ],
  },
  { title: 'On call', icon: 'phone', tabs: [[paths.onCall, 'On call']] },
  {
    title: 'Status pages',
    icon: 'screen',
    tabs: [[paths.statusPages, 'Status pages']],
    details: ['new-status-page', 'status-page'],
  },
  {
    title: 'Reports',
    icon: 'report',
    tabs: [
      [paths.reports, 'Uptime'],
      [paths.slos, 'SLOs'],
      [paths.proofs, 'Evidence'],
      [paths.transparency, 'Transparency log'],
    ],
    details: ['slo'],
  },
  {
    title: 'Settings',
    icon: 'settings',
    tabs: [
      [paths.people, 'People'],
      [paths.settings, 'Server and tokens'],
      [paths.downloads, 'Downloads'],
      [paths.diagnostics, 'Diagnostics'],
      [paths.recovery, 'Recovery', 'admin'],
      [paths.audit, 'Change history', 'audit:read'],
    ],
  },
];

function useSections(): Section[] {
  const session = useSession();
  const isLimited = useIsLimited();
  return SECTIONS.map((section) => ({
    ...section,
    tabs: section.tabs.filter(
      ([to, , scope]) =>
        (!isLimited || TEAM_PAGES.includes(routeOf(to).page)) &&
        (scope === undefined || may(session, scope)),
    ),
  }));
}

const hasTab = ({ tabs }: Section, page: Page): boolean =>
  tabs.some(([to]) => routeOf(to).page === page);

export function SectionLinks({ page, ongoing }: { readonly page: Page; readonly ongoing: number }) {
  return (
    <ul>
      {useSections().map((section) => {
        const { title, icon, tabs, details = [] } = section;
        const isCurrent = hasTab(section, page) || details.includes(page);
        return (
          tabs[0] && (
            <li key={title}>
              <Link to={tabs[0][0]} aria-current={isCurrent ? 'true' : undefined}>
                <Icon name={icon} /> {title}
                {ongoing > 0 && hasTab(section, 'incidents') && (
                  <span className="ongoing">
                    {cappedCount(ongoing)}
                    <span className="spoken"> ongoing</span>
                  </span>
                )}
              </Link>
            </li>
          )
        );
      })}
    </ul>
  );
}

export function SectionTabs({ page }: { readonly page: Page }) {
  const tabs = useSections().find((section) => hasTab(section, page))?.tabs ?? [];
  if (tabs.length < 2) return null;
  return (
    <nav className="tabs" aria-label="Section">
      {tabs.map(([to, title]) => (
        <Link key={to} to={to} aria-current={routeOf(to).page === page ? 'page' : undefined}>
          {title}
        </Link>
      ))}
    </nav>
  );
}
