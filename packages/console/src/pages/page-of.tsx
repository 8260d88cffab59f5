/** Renders the page for a route. */
import { Link } from '../navigation.tsx';
import { Suspense, lazy } from 'react';
import { loadPart } from '../api/part.ts';
import { Empty, Loading, PageHead } from '../parts/basics.tsx';
import { paths, type Route } from '../routes.ts';
import { CheckPage } from './check.tsx';
import { DeploymentsPage } from './deployments.tsx';
import { EditorPage } from './editor.tsx';
import { EvidencePage } from './evidence.tsx';
import { IncidentPage } from './incident.tsx';
import { IncidentsPage } from './incidents.tsx';
import { MaintenancePage } from './maintenance.tsx';
import { MonitorPage } from './monitor.tsx';
import { NotificationsPage } from './notifications.tsx';
import { OverviewPage } from './overview.tsx';
import { RegionsPage } from './regions.tsx';
import { SettingsPage } from './settings.tsx';
import { SloPage, SlosPage } from './slos.tsx';
import { PrivatePage } from './status-page-private.tsx';
import { StatusPagesPage } from './status-pages.tsx';
import { TransparencyPage } from './transparency.tsx';
import { WallPage } from './wall.tsx';

const StatusPageEditor = lazy(async () => ({
  default: (await loadPart(() => import('./status-page-editor.tsx'))).StatusPageEditor,
}));

const ImportPage = lazy(async () => ({
  default: (await loadPart(() => import('./import.tsx'))).ImportPage,
}));

export function PageOf({ route }: { readonly route: Route }) {
  switch (route.page) {
    case 'overview':
      return <OverviewPage />;
    case 'monitor':
      return <MonitorPage key={route.id} id={route.id} />;
    case 'incidents':
      return <IncidentsPage />;
    case 'incident':
      return <IncidentPage key={route.id} id={route.id} />;
    case 'evidence':
      return <EvidencePage key={route.id} id={route.id} />;
    case 'check':
      return <CheckPage />;
    case 'regions':
      return <RegionsPage />;
    case 'deployments':
      return <DeploymentsPage />;
    case 'slos':
      return <SlosPage />;
    case 'slo':
      return <SloPage key={route.id} id={route.id} />;
    case 'notifications':
      return <NotificationsPage />;
    case 'maintenance':
      return <MaintenancePage />;
    case 'transparency':
      return <TransparencyPage />;
    case 'settings':
      return <SettingsPage />;
    case 'status-page':
      return (
        <Suspense fallback={<Loading />}>
          <StatusPageEditor key={route.id} id={route.id} />
        </Suspense>
      );
    case 'status-pages':
      return <StatusPagesPage />;
    case 'private-page':
      return <PrivatePage id={route.id} />;
    case 'import':
      return (
        <Suspense fallback={<Loading />}>
          <ImportPage />
        </Suspense>
      );
    case 'wall':
      return <WallPage />;
    case 'editor':
      return <EditorPage key={route.id} id={route.id} />;
    case 'nowhere':
      return <Nowhere />;
  }
}

function Nowhere() {
  return (
    <>
      <PageHead title="Page not found" />
      <Empty>
        <Link to={paths.overview}>Go to the overview</Link>
      </Empty>
    </>
  );
}
