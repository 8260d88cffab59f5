/** Renders the page for a route. */
import type { ComponentType } from 'react';
import { Link } from './navigation.tsx';
import { Empty, Loading, PageHead } from './parts/basics.tsx';
import { lazyPart } from './parts/lazy.tsx';
import { TEAM_PAGES, paths, type Route } from './routes.ts';
import { DeploymentsPage } from './deployments/deployments.tsx';
import { EvidencePage } from './evidence/evidence.tsx';
import { IncidentPage } from './incidents/incident.tsx';
import { IncidentsPage } from './incidents/incidents.tsx';
import { MaintenancePage } from './maintenance/maintenance.tsx';
import { NotificationsPage } from './alerts/notifications.tsx';
import { OverviewPage } from './overview/overview.tsx';
import { ProofsPage } from './reports/proofs.tsx';
import { RegionsPage } from './fleet/regions.tsx';
import { SloPage, SlosPage } from './slo/slos.tsx';
import { PrivatePage } from './status-pages/private.tsx';
import { StatusPagesPage } from './status-pages/status-pages.tsx';
import { TransparencyPage } from './evidence/transparency.tsx';
import { WallPage } from './overview/wall.tsx';
import { useIsLimited } from './session.tsx';

const StatusPageEditor = lazyPart(
  async () => (await import('./status-pages/editor.tsx')).StatusPageEditor,
  <Loading />,
);

const DeclarePage = lazyPart(
  async () => (await import('./status-pages/declare.tsx')).DeclarePage,
  <Loading />,
);
const DeclaredPage = lazyPart(
  async () => (await import('./status-pages/declared.tsx')).DeclaredPage,
  <Loading />,
);

// These need the descriptions of the check types, with their schemas.
const EditorPage = lazyPart(
  async () => (await import('./monitor-editor/editor.tsx')).EditorPage,
  <Loading />,
);
const MonitorPage = lazyPart(
  async () => (await import('./monitor-page/monitor.tsx')).MonitorPage,
  <Loading />,
);
const CheckPage = lazyPart(async () => (await import('./checks/check.tsx')).CheckPage, <Loading />);

const SourcesPage = lazyPart(
  async () => (await import('./sources/sources.tsx')).SourcesPage,
  <Loading />,
);
const ImportPage = lazyPart(
  async () => (await import('./import/import.tsx')).ImportPage,
  <Loading />,
);

const WarningsPage = lazyPart(
  async () => (await import('./warnings/warnings.tsx')).WarningsPage,
  <Loading />,
);
const WarningPage = lazyPart(
  async () => (await import('./warnings/warnings.tsx')).WarningPage,
  <Loading />,
);

const ReportsPage = lazyPart(
  async () => (await import('./reports/reports.tsx')).ReportsPage,
  <Loading />,
);

const OnCallPage = lazyPart(
  async () => (await import('./on-call/on-call.tsx')).OnCallPage,
  <Loading />,
);
const PeoplePage = lazyPart(
  async () => (await import('./people/people.tsx')).PeoplePage,
  <Loading />,
);
const AccountPage = lazyPart(
  async () => (await import('./people/account.tsx')).AccountPage,
  <Loading />,
);

const SettingsPage = lazyPart(
  async () => (await import('./settings/settings.tsx')).SettingsPage,
  <Loading />,
);
const AuditPage = lazyPart(
  async () => (await import('./settings/audit.tsx')).AuditPage,
  <Loading />,
);
const DiagnosticsPage = lazyPart(
  async () => (await import('./diagnostics/diagnostics.tsx')).DiagnosticsPage,
  <Loading />,
);

const PAGES: Readonly<Record<Route['page'], ComponentType<Pick<Route, 'id'>>>> = {
  overview: OverviewPage,
  'new-monitor': () => <EditorPage id={null} />,
  monitor: MonitorPage,
  editor: EditorPage,
  incidents: IncidentsPage,
  declare: DeclarePage,
  declared: DeclaredPage,
  incident: IncidentPage,
  evidence: EvidencePage,
  warnings: WarningsPage,
  warning: WarningPage,
  check: CheckPage,
  regions: RegionsPage,
  slos: SlosPage,
  slo: SloPage,
  reports: ReportsPage,
  proofs: ProofsPage,
  deployments: DeploymentsPage,
  notifications: NotificationsPage,
  sources: SourcesPage,
  maintenance: MaintenancePage,
  transparency: TransparencyPage,
  'on-call': OnCallPage,
  people: PeoplePage,
  account: AccountPage,
  settings: SettingsPage,
  diagnostics: DiagnosticsPage,
  audit: AuditPage,
  'status-pages': StatusPagesPage,
  'new-status-page': () => <StatusPageEditor id={null} />,
  'status-page': StatusPageEditor,
  'private-page': PrivatePage,
  import: ImportPage,
  wall: WallPage,
  nowhere: () => <Nowhere title="Page not found" />,
};

export function PageOf({ route: { page, id } }: { readonly route: Route }) {
  const Page = PAGES[page];
  if (useIsLimited() && !TEAM_PAGES.includes(page)) {
    return <Nowhere title="This page needs a role for everything" />;
  }
  return <Page id={id} />;
}

function Nowhere({ title }: { readonly title: string }) {
  return (
    <>
      <PageHead title={title} />
      <Empty>
        <Link to={paths.overview}>Go to the overview</Link>
      </Empty>
    </>
  );
}
