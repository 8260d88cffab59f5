/** Which nodes of the routing tree an alert takes. */
import { isSelected, type Routing } from '@trustmonitor/protocol';
import type { AlertFacts } from '../model/facts.ts';
import { keepMatchingRoutes } from './notices.ts';

export interface Match {
  readonly route: Routing;
  readonly path: string;
  /** The channels named by the nodes that select by severity, and by those below them. */
  readonly forWarnings: readonly string[];
  /** The fields that those nodes set. */
  readonly bySeverity: Pick<Routing, 'escalate' | 'repeat'>;
}

export const asRoot = (route: Routing): Match => ({
  route,
  path: '',
  forWarnings: [],
  bySeverity: {},
});

/** The deepest matching nodes, with inherited fields. */
export function leavesFor(facts: AlertFacts, parent: Match): Match[] {
  const { route, path } = parent;
  const found: Match[] = [];
  for (const [i, child] of (route.routes ?? []).entries()) {
    if (!fits(facts, child)) continue;
    const node = { ...route, ...child, routes: child.routes ?? [] };
    const named = [child, ...(child.escalate ?? [])].flatMap(({ notify = [] }) => notify);
    const forWarnings = node.severity === undefined ? [] : [...parent.forWarnings, ...named];
    const bySeverity = node.severity === undefined ? {} : { ...parent.bySeverity, ...child };
    const below = { route: node, path: `${path}/routes/${i}`, forWarnings, bySeverity };
    found.push(...leavesFor(facts, below));
    if (child.continue !== true) break;
  }
  return found.length > 0 ? found : [parent];
}

function fits({ monitor, severity }: AlertFacts, route: Routing): boolean {
  if (route.severity !== undefined && !route.severity.includes(severity)) return false;
  if (route.match === undefined) return true;
  return monitor !== null && isSelected(monitor, route.match);
}

/** One of each set that is routed alike. Thousands of monitors go blind together, or are members of one composite. */
export function onePerRoute(all: readonly AlertFacts[], tree: Routing): AlertFacts[] {
  const sign = (facts: AlertFacts): string =>
    JSON.stringify([
      facts.monitor?.teams,
      facts.alerts ?? findLeaves(facts, tree).map(({ path }) => path),
    ]);
  return [...new Map(all.map((facts) => [sign(facts), facts])).values()];
}

export function findLeaves(facts: AlertFacts, tree: Routing): Match[] {
  if (facts.notice === undefined) return leavesFor(facts, asRoot(tree));
  return leavesFor(facts, asRoot(keepMatchingRoutes(tree))).filter(({ route }) => route.match);
}
