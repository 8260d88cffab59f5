/** The layout around every page: navigation and connection status. */
import { useEffect, useRef, useState, type ReactNode, type RefObject } from 'react';
import type { LiveState } from '../api/feed.ts';
import { useLiveState } from '../api/live.ts';
import { Link } from '../navigation.tsx';
import { paths, titleOf, type Route } from '../routes.ts';
import { useMay, useSession } from '../session.tsx';
import { ActionButton } from '../parts/act.tsx';
import { Brand } from '../parts/brand.tsx';
import { EndDemoHost } from '../demo/end-button.tsx';
import { ReviewDialog } from '../parts/review-dialog.tsx';
import { Icon } from '../parts/icon.tsx';
import { Notices } from '../parts/notice.tsx';
import { OwnProblems } from '../parts/own-problems.tsx';
import { PaletteKeys } from './palette-keys.tsx';
import { ThemeChoice } from '../parts/theme.tsx';
import { OpenAlerts, useOpenAlerts } from '../api/alerts.ts';
import { OngoingLink, useOngoingCount } from './ongoing.tsx';
import { SectionLinks, SectionTabs } from './sections.tsx';

interface ShellProps {
  readonly route: Route;
  readonly onSignOut: () => Promise<void>;
  readonly children: ReactNode;
}

export function Shell({ route, onSignOut, children }: ShellProps) {
  const firing = useOpenAlerts(useMay('incidents:read'));
  const main = useRouteFocus(route);
  if (route.page === 'wall') return <OpenAlerts value={firing}>{children}</OpenAlerts>;
  return (
    <OpenAlerts value={firing}>
      <div className="shell">
        <a className="skip-link" href="#main">
          Skip to content
        </a>
        <Rail route={route} onSignOut={onSignOut} />
        <main id="main" tabIndex={-1} key={route.page} ref={main}>
          <SectionTabs page={route.page} />
          <OwnProblems />
          {firing.hasFailed && route.page === 'overview' && (
            <p className="duty-warning">Firing alerts may be missing here: reading them failed.</p>
          )}
          {children}
        </main>
        <Notices />
        <ReviewDialog />
        <EndDemoHost />
      </div>
    </OpenAlerts>
  );
}

function Rail({ route, onSignOut }: Omit<ShellProps, 'children'>) {
  const { network, name, user } = useSession();
  const ongoing = useOngoingCount();
  const [isOpen, setOpen] = useState(false);
  useEffect(() => setOpen(false), [route]);
  return (
    <div className={isOpen ? 'rail open' : 'rail'}>
      <header className="rail-head">
        <Link to={paths.overview} className="home" aria-label="TrustMonitor, overview">
          <Brand />
        </Link>
        <OngoingLink count={ongoing} />
        <button
          type="button"
          className="menu"
          aria-expanded={isOpen}
          aria-controls="rail-body"
          onClick={() => setOpen(!isOpen)}
        >
          <Icon name="menu" /> Menu
        </button>
      </header>
      <div id="rail-body" className="rail-body">
        <nav aria-label="Pages">
          <PaletteKeys />
          <SectionLinks page={route.page} ongoing={ongoing} />
        </nav>
        <footer className="rail-foot">
          <p>
            <LiveMark /> <span className="network">{network}</span>
          </p>
          <ThemeChoice />
          <Link
            to={paths.account}
            className="account"
            aria-label={`Your account: ${user?.name ?? name}`}
          >
            <Icon name="people" /> <bdi>{user?.name ?? name}</bdi>
          </Link>
          <ActionButton className="quiet" work={onSignOut}>
            <Icon name="leave" /> Sign out
          </ActionButton>
        </footer>
      </div>
    </div>
  );
}

/** On navigation, sets the document title and moves the focus to the new page. */
function useRouteFocus(route: Route): RefObject<HTMLElement | null> {
  const main = useRef<HTMLElement>(null);
  const shown = useRef(route);
  useEffect(() => {
    document.title = `${titleOf(route)} · TrustMonitor`;
    if (shown.current === route) return;
    shown.current = route;
    // Unless the page has focused an element itself.
    const { current } = main;
    if (current?.contains(document.activeElement) === false) current.focus({ preventScroll: true });
  }, [route]);
  useEffect(
    () => () => {
      document.title = 'TrustMonitor';
    },
    [],
  );
  return main;
}

const LIVE_WORDS: Readonly<Record<LiveState, string>> = {
  live: 'Live',
  connecting: 'Connecting',
  lost: 'Disconnected',
};

function LiveMark() {
  const state = useLiveState();
  return (
    <span className={`live ${state}`} role="status">
      <span aria-hidden="true" /> {LIVE_WORDS[state]}
    </span>
  );
}
