/**
 * Outside its hours, a route matches nothing. To the router, their beginning and their end are changes of the settings. So an
 * open alert reaches its new receivers once, and the former ones get its acknowledgement and its end: see `reroute.ts`.
 */
import type { Routing } from '@trustmonitor/protocol';
import { listOffHours, type Hours } from '../../rota/hours.ts';
import type { AlertState } from '../model/alert.ts';
import type { RoutingConfig } from '../model/config.ts';

export interface HoursChange {
  readonly atMs: number;
  /** The routes that are outside their hours from then on. */
  readonly closed: readonly Routing[];
}

function listTimed(route: Routing, inheritedZone = 'UTC'): { route: Routing; hours: Hours }[] {
  const { hours: windows, timezone = inheritedZone, routes = [] } = route;
  const below = routes.flatMap((one) => listTimed(one, timezone));
  return windows === undefined ? below : [{ route, hours: { windows, timezone } }, ...below];
}

/** At `fromMs`, and at each later time before `untilMs` at which some route's hours begin or end. */
export function listHoursChanges(tree: Routing, fromMs: number, untilMs: number): HoursChange[] {
  const timed = listTimed(tree).map(({ route, hours }) => ({
    route,
    off: listOffHours(hours, fromMs, untilMs),
  }));
  const edges = timed
    .flatMap(({ off }) => off.flatMap((one) => [one.fromMs, one.untilMs]))
    .filter((ms) => fromMs < ms && ms < untilMs);
  return [...new Set([fromMs, ...edges])]
    .toSorted((a, b) => a - b)
    .map((atMs) => ({
      atMs,
      closed: timed.flatMap(({ route, off }) =>
        off.some((one) => one.fromMs <= atMs && atMs < one.untilMs) ? route : [],
      ),
    }));
}

/** The tree as it applies at that time, with a version that changes when it does. */
export function applyHours<T extends Pick<RoutingConfig, 'tree' | 'version'>>(
  config: T,
  atMs: number,
): T {
  const closed = new Set(listHoursChanges(config.tree, atMs, atMs)[0]?.closed);
  if (closed.size === 0) return config;
  const paths: string[] = [];
  const visit = (route: Routing, path: string): Routing => {
    const routes = route.routes?.map((one, i) => visit(one, `${path}/${i}`));
    if (!closed.has(route)) return routes ? { ...route, routes } : route;
    paths.push(path);
    // It keeps its place, by which receivers name their rule.
    return { ...route, severity: [] };
  };
  const tree = visit(config.tree, '');
  const version = `${config.version}-${paths.join()};`;
  return { ...config, tree, version, treeOfAllHours: openAllHours(config.tree) };
}

function openAllHours(route: Routing): Routing {
  const routes = route.routes?.map(openAllHours);
  return { ...route, ...(route.hours && { continue: true }), ...(routes && { routes }) };
}

const readClosedPaths = (version = ''): string | undefined => /-(\/[\d/,]+);/.exec(version)?.[1];

/** Whether some route's hours have begun or ended since the alert was last routed. */
export const haveHoursChanged = ({ settings }: AlertState, { version }: RoutingConfig): boolean =>
  readClosedPaths(settings) !== readClosedPaths(version);
