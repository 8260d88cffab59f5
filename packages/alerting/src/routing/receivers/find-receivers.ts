/** Matches an alert against the routing tree to find its receivers. */
import type { Routing } from '@trustmonitor/protocol';
import type { OwnRoute, RoutingConfig } from '../model/config.ts';
import type { AlertFacts } from '../model/facts.ts';
import { isLowUrgency } from '../model/kinds.ts';
import {
  NOT_NOTIFIED,
  ruleOf,
  type Listener,
  type Page,
  type Receiver,
  type Responder,
} from '../model/receiver.ts';
import { findStandIn, listSpares } from '../model/stand-in.ts';
import {
  callVolunteers,
  channelsFor,
  defaultChannels,
  reaches,
  spellOutChannels,
} from './callees.ts';
import { withDestination } from './destinations.ts';
import { isLimited, listLimited } from './listeners.ts';
import { asRoot, findLeaves, leavesFor, onePerRoute, type Match } from './match-routes.ts';
import { isBlind, listMissedOutages } from './notices.ts';

/** Sends the first message at once, and groups the rest of a burst. */
const DEFAULT_GROUP = { groupWaitMs: 0, groupIntervalMs: 10_000 };

/** The root's, for a receiver that no route names. */
function readGrouping({ tree }: RoutingConfig): typeof DEFAULT_GROUP {
  const { groupWaitMs, groupIntervalMs } = { ...DEFAULT_GROUP, ...tree };
  return { groupWaitMs, groupIntervalMs };
}

/** The outage of a spare is routed as a warning, and blindness as an outage. */
export function asRouted(facts: AlertFacts, config: RoutingConfig): AlertFacts {
  if (isBlind(facts)) return { ...facts, severity: 'critical' };
  return findStandIn(facts, config) === undefined ? facts : asWarning(facts);
}

export const asWarning = (facts: AlertFacts): AlertFacts => ({
  ...facts,
  severity: 'warning',
  pagesBy: 'warning-route',
});

/** The alert's receivers under the current settings, none of them notified yet. */
export function findReceivers(facts: AlertFacts, config: RoutingConfig): Receiver[] {
  const routed = onePerChannel(facts, config);
  return [
    ...(facts.isOneOff
      ? asImmediate(routed)
      : facts.kind === 'flapping'
        ? routed.map(asEpisode)
        : routed),
    ...matchLimited(facts, config),
  ].map((one) => withDestination(one, config));
}

function matchLimited(facts: AlertFacts, config: RoutingConfig): Listener[] {
  const composite = findStandIn(facts, config)?.monitor ?? null;
  return listLimited(facts, composite, config).map((channel) => ({
    ...NOT_NOTIFIED,
    channel,
    role: 'listener',
    group: groupKey('own', [], channel),
    ...readGrouping(config),

    onResolve: true,
  }));
}

/** A page that waited for others would be taken back at each recovery, and so never be sent. */
const asEpisode = (receiver: Responder): Responder => ({
  ...receiver,
  groupWaitMs: 0,
  onResolve: true,
});

/** Notified immediately, without reminders or escalation. */
function asImmediate(receivers: readonly Responder[]): Responder[] {
  const first = receivers.filter(({ afterMs }) => afterMs === 0);
  return (first.length > 0 ? first : receivers).map((receiver) => ({
    ...receiver,
    afterMs: 0,
    pages: undefined,
    remindEveryMs: null,
    rotation: undefined,
    onResolve: true,
  }));
}

/**
 * One receiver per existing channel, with the rules of its earliest route and the pages of all. A channel
 * that stands in for another keeps the recovery and the reminders of the route that names it.
 */
function onePerChannel(facts: AlertFacts, config: RoutingConfig): Responder[] {
  const all = facts.notice
    ? matchNotice(facts, facts.notice, config)
    : [
        ...eachMonitor(asRouted(facts, config), config).flatMap((one) =>
          listCandidates(one, config),
        ),
        ...listStepsOfSpares(facts, config),
      ];
  const existing = all.filter(
    ({ receiver: { channel } }) => config.channels.has(channel) && !isLimited(channel, config),
  );
  const earliest = new Map<string, Responder>();
  const named = new Map<string, Responder>();
  for (const { receiver, isStandIn } of existing.toSorted(
    (a, b) => a.receiver.afterMs - b.receiver.afterMs || rateQuiet(a) - rateQuiet(b),
  )) {
    if (!earliest.has(receiver.channel)) earliest.set(receiver.channel, receiver);
    if (!isStandIn && !named.has(receiver.channel)) named.set(receiver.channel, receiver);
  }
  return [...earliest.values()].map((receiver) => {
    const own = named.get(receiver.channel) ?? receiver;
    const remindEveryMs = own.remindEveryMs ?? receiver.remindEveryMs;
    const same = existing.filter((one) => one.receiver.channel === receiver.channel);
    const isAsked = same.some((one) => one.receiver.sendExplained);
    const onResolve = own.onResolve || receiver.onResolve;
    const pages = mergePages(same);
    return {
      ...receiver,
      remindEveryMs,
      onResolve,
      ...(pages.some(({ stepMs }) => stepMs !== receiver.afterMs) && { pages }),
      ...(isAsked && { sendExplained: true }),
    };
  });
}

/** The quiet hours of one route do not hold the same step of another. */
const rateQuiet = ({ receiver }: Candidate): number => Number(receiver.quietHours !== null);

/** A composite stands for the first page of its failed members, and takes their later steps beside its own. */
function listStepsOfSpares(facts: AlertFacts, config: RoutingConfig): Candidate[] {
  return listSpares(facts, config)
    .flatMap((monitor) => listCandidates({ ...facts, monitor, alerts: null }, config))
    .filter(({ pages }) => (pages[0]?.stepMs ?? 0) > 0);
}

/** A channel is paged once at a time, so of two pages at the same time only that of the later step stays. */
function mergePages(candidates: readonly Candidate[]): Page[] {
  return candidates
    .flatMap(({ pages }) => pages)
    .toSorted((a, b) => a.afterMs - b.afterMs || b.stepMs - a.stepMs)
    .filter((page, i, all) => page.afterMs !== all[i - 1]?.afterMs);
}

/** A warning that monitors share goes to the channels of each. */
function eachMonitor(facts: AlertFacts, { subjects }: RoutingConfig): AlertFacts[] {
  if (facts.kind !== 'warning') return [facts];
  const each = (facts.about ?? []).flatMap((id) => {
    const subject = subjects.get(id);
    return subject ? [{ ...facts, monitor: subject.monitor, alerts: subject.alerts }] : [];
  });
  return each.length === 0 ? [facts] : each;
}

/**
 * A warning that reaches nobody without paging also takes the next wider routes: the tree after the
 * monitor's own, then its routes of other hours, and then every channel that does not page. For `info`, every personal channel counts as
 * one that pages.
 */
function listCandidates(facts: AlertFacts, config: RoutingConfig): Candidate[] {
  const routed = facts.alerts === null ? matchTree(facts, config) : matchOwnRoutes(facts, config);
  const isAllowed = ({ receiver, mayPage }: Candidate): boolean => {
    const { isPaging = false, isPersonal = false } = config.channels.get(receiver.channel) ?? {};
    return mayPage || !(isPaging || (isPersonal && facts.severity === 'info'));
  };
  const allowed = routed.filter(isAllowed);
  const isReaching = ({ receiver }: Candidate): boolean => reaches(receiver.channel, facts, config);
  if (allowed.some(isReaching) || allowed.length === routed.length)
    return withVolunteers(allowed, facts, config);
  if (facts.alerts !== null) {
    return [...allowed, ...listCandidates({ ...facts, alerts: null }, config)];
  }
  const match = (tree: Routing) => matchTree(facts, { ...config, tree }).filter(isAllowed);
  // Outside its hours, a route pages nobody, even one that asks for warnings.
  const ofOtherHours = (config.treeOfAllHours ? match(config.treeOfAllHours) : []).filter((one) =>
    isAllowed({ ...one, mayPage: false }),
  );
  return [
    ...allowed,
    ...(ofOtherHours.some(isReaching) ? ofOtherHours : match(readGrouping(config))),
  ];
}

/** Those who want every outage join its first step. One that is routed to nobody stays silent. */
function withVolunteers(
  routed: Candidate[],
  facts: AlertFacts,
  config: RoutingConfig,
): Candidate[] {
  const first = routed[0]?.receiver;
  if (first === undefined || facts.source !== undefined || facts.kind === 'slo') return routed;
  const added = callVolunteers('all', facts, config).map(({ channel, afterMs }): Candidate => ({
    receiver: {
      ...first,
      channel,
      afterMs,
      rotation: undefined,
      onResolve: true,
      group: groupKey(ruleOf(first) ?? 'own', [], channel),
    },
    pages: [{ stepMs: 0, afterMs }],
    mayPage: true,
    isStandIn: false,
  }));
  return [...routed, ...added];
}

/** A notice never waits for other alerts, or shares a message with them. */
function matchNotice(
  facts: AlertFacts,
  { channels, isSent }: NonNullable<AlertFacts['notice']>,
  config: RoutingConfig,
): Candidate[] {
  const leaves = findLeaves(facts, config.tree);
  const tree = { notify: leaves.length === 0 || isSent ? [...channels] : [] };
  const own = [
    ...matchTree(facts, config, leaves),
    ...matchTree(facts, config, [asRoot(tree)]).filter(({ isStandIn }) => !isStandIn),
  ];
  const outages = onePerRoute(listMissedOutages(facts, config), config.tree).flatMap((one) =>
    listCandidates(one, config),
  );
  return [...outages, ...own].map(({ receiver, ...rest }) => ({
    ...rest,
    receiver: {
      ...receiver,
      ...(tree.notify.includes(receiver.channel) && { onResolve: true, quietHours: null }),
      group: groupKey(ruleOf(receiver) ?? 'own', ['notice:'], receiver.channel),
      groupWaitMs: 0,
      groupIntervalMs: 0,
    },
  }));
}

interface Candidate {
  readonly receiver: Responder;
  readonly pages: readonly Page[];
  readonly mayPage: boolean;
  readonly isStandIn: boolean;
}

/** Monitors' own routes share one group per channel. */
function matchOwnRoutes(facts: AlertFacts, config: RoutingConfig): Candidate[] {
  const { groupWaitMs, groupIntervalMs } = { ...DEFAULT_GROUP, ...config.tree };
  const rules = { quietHours: null, groupWaitMs, groupIntervalMs };
  const routes = listOwnSteps(facts);
  return routes.flatMap(({ notify, ...own }) => {
    const beside = routes.filter(({ afterMs }) => afterMs <= own.afterMs).map((one) => one.notify);
    return channelsFor(notify, beside, facts, config).map(
      ({ channel, afterMs, isStandIn, rotation }) => ({
        receiver: {
          ...NOT_NOTIFIED,
          role: 'responder',
          ...rules,
          ...own,
          ...(config.tree.sendExplained === true && { sendExplained: true }),
          channel,
          rotation,
          afterMs: own.afterMs + afterMs,
          group: groupKey('own', [], channel),
        },
        pages: [{ stepMs: own.afterMs, afterMs: own.afterMs + afterMs }],
        mayPage: facts.pagesBy !== 'warning-route',
        isStandIn: isStandIn === true,
      }),
    );
  });
}

/** A monitor's own routes cannot name a severity, so an alert of low urgency takes only the earliest. */
function listOwnSteps(facts: AlertFacts): readonly OwnRoute[] {
  const routes = facts.alerts ?? [];
  if (!isLowUrgency(facts)) return routes;
  const firstMs = Math.min(...routes.map(({ afterMs }) => afterMs));
  return routes.filter(({ afterMs }) => afterMs === firstMs);
}

/** The steps of a rule that the alert takes, and when each pass through them begins. */
function readEscalation(facts: AlertFacts, { route, bySeverity }: Match) {
  const { escalate = [], repeat } = isLowUrgency(facts) ? bySeverity : route;
  const steps = [{ notify: route.notify, afterMs: 0 }, ...escalate];
  const passMs = Math.max(...steps.map(({ afterMs }) => afterMs)) + (repeat?.afterMs ?? 0);
  const passesMs = Array.from({ length: 1 + (repeat?.times ?? 0) }, (_, i) => i * passMs);
  return { steps, passesMs };
}

function matchTree(
  facts: AlertFacts,
  config: RoutingConfig,
  leaves = findLeaves(facts, config.tree),
): Candidate[] {
  return leaves.flatMap((found) => {
    const { route, path } = found;
    const values = (route.groupBy ?? []).map((field) => fieldOf(facts, field));
    if (facts.source !== undefined) values.push(facts.source);
    const receiverFor = (channel: string, afterMs: number): Responder => ({
      ...NOT_NOTIFIED,
      role: 'responder',
      group: groupKey(path, values, channel),
      remindEveryMs: route.remindEveryMs ?? null,
      quietHours: route.quietHours ?? null,
      ...(route.sendExplained === true && { sendExplained: true }),
      groupWaitMs: route.groupWaitMs ?? DEFAULT_GROUP.groupWaitMs,
      groupIntervalMs: route.groupIntervalMs ?? DEFAULT_GROUP.groupIntervalMs,
      channel,
      afterMs,
      onResolve: true,
    });
    const { steps: written, passesMs } = readEscalation(facts, found);
    const steps = spellOutChannels(written, facts, config);
    return steps.flatMap((step) => {
      const beside = steps
        .filter(({ afterMs }) => afterMs <= step.afterMs)
        .flatMap(
          ({ notify }) => notify ?? defaultChannels(facts, config).map((one) => one.channel),
        );
      return callsOf(step.notify, beside, facts, config).map((call) => ({
        receiver: {
          ...receiverFor(call.channel, step.afterMs + call.afterMs),
          rotation: call.rotation,
        },
        pages: passesMs
          .map((passMs) => passMs + step.afterMs)
          .map((stepMs) => ({ stepMs, afterMs: stepMs + call.afterMs })),
        mayPage: isPagedBy(found, call.name, step.afterMs, facts),
        isStandIn: call.isStandIn === true,
      }));
    });
  });
}

/** The shortest of the alert's routes. A monitor's own routes take that of the root. */
export function findAckTimeoutMs(facts: AlertFacts, tree: Routing): number | null {
  const leaves = facts.alerts === null || facts.notice ? findLeaves(facts, tree) : [];
  const found = leaves.length > 0 ? leaves : [asRoot(tree)];
  const timeouts = found.flatMap(({ route }) => route.ackTimeoutMs ?? []);
  return timeouts.length === 0 ? null : Math.min(...timeouts);
}

/** The channels of one step, each with the name that stands for it. */
function callsOf(
  names: readonly string[] | undefined,
  beside: readonly string[],
  facts: AlertFacts,
  config: RoutingConfig,
) {
  if (names === undefined) {
    return defaultChannels(facts, config).map((call) => ({ ...call, name: call.channel }));
  }
  return names.flatMap((name) =>
    channelsFor(name, beside, facts, config).map((call) => ({ ...call, name })),
  );
}

function isPagedBy(found: Match, name: string, afterMs: number, { pagesBy }: AlertFacts): boolean {
  if (pagesBy === 'warning-route') return found.forWarnings.includes(name);
  return pagesBy === undefined || found.route.notify !== undefined || afterMs > 0;
}

function fieldOf({ monitor, severity }: AlertFacts, field: string): string {
  if (field === 'severity') return severity;
  if (field === 'monitor') return monitor?.id ?? '';
  if (field === 'group') return monitor?.group ?? '';
  return monitor?.labels[field.slice('labels.'.length)] ?? '';
}

const groupKey = (path: string, values: readonly string[], channel: string): string =>
  JSON.stringify([path, channel, ...values]);

/** The channels, people and rotations that the alert's routes name, whether or not they are reached. */
export function listNamed(facts: AlertFacts, { tree }: RoutingConfig): string[] {
  if (facts.alerts !== null) return listOwnSteps(facts).map(({ notify }) => notify);
  return leavesFor(facts, asRoot(tree))
    .flatMap((found) => readEscalation(facts, found).steps)
    .flatMap(({ notify = [] }) => notify);
}

/** The steps that the tree has for the alert, as a monitor's own routes. */
export function listRoutedSteps(facts: AlertFacts, tree: Routing): OwnRoute[] {
  return leavesFor(facts, asRoot(tree)).flatMap((found) => {
    const remindEveryMs = found.route.remindEveryMs ?? null;
    return readEscalation(facts, found).steps.flatMap(({ notify: names = [], afterMs }) =>
      names.map((notify) => ({ notify, afterMs, remindEveryMs, onResolve: true })),
    );
  });
}
