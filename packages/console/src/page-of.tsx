/** Renders the page for a route. */
import type { ComponentType } from 'react';
import { Link } from './navigation.tsx';
import { Empty, Loading, PageHead } from './parts/basics.tsx';
import { lazyPart } from './parts/lazy.tsx';
import { TEAM_PAGES, paths, type Route } from './routes.ts';
import { OverviewPage } from './overview/overview.tsx';
import { PrivatePage } from './status-pages/private.tsx';
import { useIsLimited } from './session.tsx';

/** Only the overview and its neighbours are part of the first load. */
const lazyPage = <P extends object>(load: () => Promise<ComponentType<P>>) =>
  lazyPart(load, <Loading />);

const WallPage = lazyPage(async () => (await import('./overview/wall.tsx')).WallPage);

const StatusPageEditor = lazyPage(
  async () => (await import('./status-pages/editor.tsx')).StatusPageEditor,
);

const DeclarePage = lazyPage(async () => (await import('./status-pages/declare.tsx')).DeclarePage);
const DeclaredPage = lazyPage(
  async () => (await import('./status-pages/declared.tsx')).DeclaredPage,
);

const EditorPage = lazyPage(async () => (await import('./monitor-editor/editor.tsx')).EditorPage);
const MonitorPage = lazyPage(async () => (await import('./monitor-page/monitor.tsx')).MonitorPage);
const MonitorGroupPage = lazyPage(
  async () => (await import('./monitor-groups/group-page.tsx')).MonitorGroupPage,
);
const ClientsPage = lazyPage(async () => (await import('./clients/clients.tsx')).ClientsPage);
const ClientPage = lazyPage(async () => (await import('./clients/client-page.tsx')).ClientPage);
const CheckPage = lazyPage(async () => (await import('./checks/check.tsx')).CheckPage);

const SourcesPage = lazyPage(async () => (await import('./sources/sources.tsx')).SourcesPage);
const ImportPage = lazyPage(async () => (await import('./import/import.tsx')).ImportPage);

const AlertsPage = lazyPage(async () => (await import('./responding/alerts.tsx')).AlertsPage);
const PastAlertsPage = lazyPage(
  async () => (await import('./responding/alerts.tsx')).PastAlertsPage,
);
const ReviewPage = lazyPage(async () => (await import('./review/review.tsx')).ReviewPage);
const AlertPage = lazyPage(async () => (await import('./responding/alert.tsx')).AlertPage);

const ReportsPage = lazyPage(async () => (await import('./reports/reports.tsx')).ReportsPage);

const OnCallPage = lazyPage(async () => (await import('./on-call/on-call.tsx')).OnCallPage);
const PeoplePage = lazyPage(async () => (await import('./people/people.tsx')).PeoplePage);
const LoginPage = lazyPage(async () => (await import('./people/login.tsx')).LoginPage);
const AccountPage = lazyPage(async () => (await import('./people/account.tsx')).AccountPage);

const SettingsPage = lazyPage(async () => (await import('./settings/settings.tsx')).SettingsPage);
const DownloadsPage = lazyPage(
  async () => (await import('./settings/downloads.tsx')).DownloadsPage,
);
const AuditPage = lazyPage(async () => (await import('./settings/audit.tsx')).AuditPage);
const RecoveryPage = lazyPage(
  async () => (await import('./diagnostics/recovery.tsx')).RecoveryPage,
);
const DiagnosticsPage = lazyPage(
  async () => (await import('./diagnostics/diagnostics.tsx')).DiagnosticsPage,
);
const DeploymentsPage = lazyPage(
  async () => (await import('./deployments/deployments.tsx')).DeploymentsPage,
);
const TrafficPage = lazyPage(async () => (await import('./traffic/traffic.tsx')).TrafficPage);
const EvidencePage = lazyPage(async () => (await import('./evidence/evidence.tsx')).EvidencePage);
const GroupPage = lazyPage(async () => (await import('./incidents/group.tsx')).GroupPage);
const IncidentsPage = lazyPage(
  async () => (await import('./incidents/incidents.tsx')).IncidentsPage,
);
const IncidentPage = lazyPage(async () => (await import('./incidents/incident.tsx')).IncidentPage);
const MaintenancePage = lazyPage(
  async () => (await import('./maintenance/maintenance.tsx')).MaintenancePage,
);
const NotificationsPage = lazyPage(
  async () => (await import('./alerts/notifications.tsx')).NotificationsPage,
);
const ProofsPage = lazyPage(async () => (await import('./reports/proofs.tsx')).ProofsPage);
const RegionsPage = lazyPage(async () => (await import('./fleet/regions.tsx')).RegionsPage);
const SloPage = lazyPage(async () => (await import('./slo/slos.tsx')).SloPage);
const SlosPage = lazyPage(async () => (await import('./slo/slos.tsx')).SlosPage);
const StatusPagesPage = lazyPage(
  async () => (await import('./status-pages/status-pages.tsx')).StatusPagesPage,
);
const TransparencyPage = lazyPage(
  async () => (await import('./evidence/transparency.tsx')).TransparencyPage,
);

const PAGES: Readonly<Record<Route['page'], ComponentType<Pick<Route, 'id'>>>> = {
  overview: OverviewPage,
  'new-monitor': () => <EditorPage id={null} />,
  monitor: MonitorPage,
  editor: EditorPage,
  'monitor-group': MonitorGroupPage,
  clients: ClientsPage,
  client: ClientPage,
  incidents: IncidentsPage,
  declare: DeclarePage,
  declared: DeclaredPage,
  incident: IncidentPage,
  group: GroupPage,
  evidence: EvidencePage,
  alerts: AlertsPage,
  'past-alerts': PastAlertsPage,
  review: ReviewPage,
  alert: AlertPage,
  warning: AlertPage,
  check: CheckPage,
  regions: RegionsPage,
  slos: SlosPage,
  slo: SloPage,
  reports: ReportsPage,
  proofs: ProofsPage,
  deployments: DeploymentsPage,
  traffic: TrafficPage,
  notifications: NotificationsPage,
  sources: SourcesPage,
  maintenance: MaintenancePage,
  transparency: TransparencyPage,
  'on-call': OnCallPage,
  people: PeoplePage,
  account: AccountPage,
  login: LoginPage,
  settings: SettingsPage,
  downloads: DownloadsPage,
  diagnostics: DiagnosticsPage,
  recovery: RecoveryPage,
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
