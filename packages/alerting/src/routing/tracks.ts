/** Matches an alert against the routing tree to find its channels. */
import { isSelected, type Routing } from '@trustmonitor/protocol';
import type { AlertFacts, RoutingConfig, Track } from './types.ts';

/** Sends the first message at once, and groups the rest of a burst. */
const DEFAULT_GROUP = { groupWaitMs: 0, groupIntervalMs: 10_000 };

export const NOT_NOTIFIED = {
  knows: 'nothing',
  told: null,
  firstToldAtMs: null,
  toldAtMs: null,
  knowsAck: false,
  held: null,
} as const;

/** The alert's channels under the current settings. */
export function tracksOf(facts: AlertFacts, config: RoutingConfig): Track[] {
  const tracks = namedTracks(facts, config).map((track): Track => {
    const receiver = config.channels.get(track.channel)?.receiver ?? null;
    return receiver === null ? track : { ...track, receiver };
  });
  return facts.kind === 'flapping' ? noticeTracks(tracks) : tracks;
}

/** Flapping is notified immediately, without reminders, and again when it ends. */
function noticeTracks(tracks: readonly Track[]): Track[] {
  const first = tracks.filter(({ afterMs }) => afterMs === 0);
  return (first.length > 0 ? first : tracks).map((track) => ({
    ...track,
    afterMs: 0,
    remindEveryMs: null,
    onResolve: true,
  }));
}

/** One track per existing channel; the earliest wins if it is routed more than once. */
function namedTracks(facts: AlertFacts, config: RoutingConfig): Track[] {
  const all = facts.alerts === null ? treeTracks(facts, config) : ownTracks(facts, config);
  const existing = all.filter(({ channel }) => config.channels.has(channel));
  const earliest = existing.toSorted((a, b) => a.afterMs - b.afterMs);
  return earliest.filter(
    ({ channel }, i) => earliest.findIndex((other) => other.channel === channel) === i,
  );
}

/** Monitors' own routes share one group per channel. */
function ownTracks({ alerts }: AlertFacts, { tree }: RoutingConfig): Track[] {
  const { groupWaitMs, groupIntervalMs } = { ...DEFAULT_GROUP, ...tree };
  const rules = { quietHours: null, groupWaitMs, groupIntervalMs };
  return (alerts ?? []).map(({ notify, ...own }) => ({
    ...NOT_NOTIFIED,
    ...rules,
    ...own,
    channel: notify,
    group: groupKey('own', [], notify),
  }));
}

function treeTracks(facts: AlertFacts, config: RoutingConfig): Track[] {
  const allChannels = [...config.channels.keys()];
  return leavesFor(facts, config.tree, '').flatMap(({ route, path }) => {
    const notify = route.notify ?? allChannels;
    const values = (route.groupBy ?? []).map((field) => fieldOf(facts, field));
    const trackTo = (channel: string, afterMs: number): Track => ({
      ...NOT_NOTIFIED,
      group: groupKey(path, values, channel),
      remindEveryMs: route.remindEveryMs ?? null,
      quietHours: route.quietHours ?? null,
      groupWaitMs: route.groupWaitMs ?? DEFAULT_GROUP.groupWaitMs,
      groupIntervalMs: route.groupIntervalMs ?? DEFAULT_GROUP.groupIntervalMs,
      channel,
      afterMs,
      onResolve: true,
    });
    return [
      ...notify.map((channel) => trackTo(channel, 0)),
      ...(route.escalate ?? []).flatMap((step) =>
        step.notify.map((channel) => trackTo(channel, step.afterMs)),
      ),
    ];
  });
}

interface Found {
  readonly route: Routing;
  readonly path: string;
}

/** The deepest matching nodes, with inherited fields. */
function leavesFor(facts: AlertFacts, route: Routing, path: string): Found[] {
  const found: Found[] = [];
  for (const [i, child] of (route.routes ?? []).entries()) {
    if (!fits(facts, child)) continue;
    const node = { ...route, ...child, routes: child.routes ?? [] };
    found.push(...leavesFor(facts, node, `${path}/routes/${i}`));
    if (child.continue !== true) break;
  }
  return found.length > 0 ? found : [{ route, path }];
}

function fits({ monitor, severity }: AlertFacts, route: Routing): boolean {
  if (route.severity !== undefined && !route.severity.includes(severity)) return false;
  if (route.match === undefined) return true;
  return monitor !== null && isSelected(monitor, route.match);
}

function fieldOf({ monitor, severity }: AlertFacts, field: string): string {
  if (field === 'severity') return severity;
  if (field === 'monitor') return monitor?.id ?? '';
  if (field === 'group') return monitor?.group ?? '';
  return monitor?.labels[field.slice('labels.'.length)] ?? '';
}

const groupKey = (path: string, values: readonly string[], channel: string): string =>
  JSON.stringify([path, channel, ...values]);
