/** Causes from the incident's group: a dependency, or monitors on the same server. */
import { listed } from '../agreement.ts';
import { downOf, isUnconnected, known, upOf, type Rule } from '../rule.ts';
import { clockOf, type Neighbour } from '../scene.ts';

/** Each monitor is checked at its own time. */
const SAME_MINUTE_MS = 60_000;

export const blameDependency: Rule = ({ neighbours, failedAtMs }) => {
  const [first] = neighbours
    .filter(
      ({ shares, failedAtMs: at }) => shares === 'dependency' && at <= failedAtMs + SAME_MINUTE_MS,
    )
    .toSorted((a, b) => a.failedAtMs - b.failedAtMs);
  if (first === undefined) return null;
  const consensus = known(`it is down since ${clockOf(first.failedAtMs)}, ${first.reason}`);
  return { subject: `"${first.name}", which it depends on`, consensus };
};

const beside = (all: readonly Neighbour[], shares: Neighbour['shares'], atMs: number) =>
  all.filter((one) => one.shares === shares && Math.abs(one.failedAtMs - atMs) <= SAME_MINUTE_MS);

const named = (all: readonly Neighbour[]): string => {
  const names = all.slice(0, 3).map(({ name }) => `"${name}"`);
  return listed(all.length > 3 ? [...names, `${all.length - 3} more`] : names);
};

/** Bad responses from one server may be unrelated; failed connections share a cause. */
export const blameServer: Rule = (scene) => {
  const others = beside(scene.neighbours, 'address', scene.failedAtMs);
  const [first] = others;
  if (first === undefined || upOf(scene).length > 0 || !downOf(scene).every(isUnconnected))
    return null;
  const consensus = known(`${named(others)} there failed in the same minute`);
  return { subject: `the server at ${first.place}`, consensus };
};
