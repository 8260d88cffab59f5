/**
 * Forecasts the alert of every monitor, SLO and source at each handover and each change of the routes' hours, and says what is wrong with the
 * answers. Subjects that match the same rules, in the same teams, route alike and share their forecasts.
 */
import {
  listNamed,
  type AlertFacts,
  type RoutingConfig,
  type Subject,
} from '@trustmonitor/alerting';
import { firstDelayMs, forecast, type Forecast } from '@trustmonitor/alerting/routing';
import {
  ESCALATION_LABEL,
  MINUTE_MS,
  isMeantSilent,
  indexByTraits,
  isSelected,
  listTraits,
  parseRecipient,
  type ConfinedSelector,
  type Routing,
} from '@trustmonitor/protocol';
import { mapInSlices, startSlices } from '../../platform/runtime/yield.ts';
import { Reach } from '../../platform/teams/index.ts';
import { calleesIn, calleesOf, listCalled } from '../../recipients/on-call/callees.ts';
import { ONLY_FAILING, findPerson, whyUnreachable } from '../../recipients/on-call/people.ts';
import { shiftsOf } from '../../recipients/on-call/schedule.ts';
import { ONLY_OWN_TEAMS, listUnreached } from '../../recipients/on-call/unreached.ts';
import type { RoutedMonitor } from './coverage-table.ts';
import { Handovers } from './handovers.ts';
import {
  betweenHours,
  findRotationFor,
  hasDesertedRotation,
  late,
  noChannel,
  onlyFailing,
  outOfHours,
  pagesNobody,
  reachesNobody,
  routedPersonNotice,
  severitiesLost,
  skipsOnCall,
  unknownEscalation,
  unreachable,
  type Origin,
  type Problem,
} from './problems.ts';
import { describeMissedShift } from './rotation-warning.ts';
import { buildConfig, hasChannels, type Settings } from './settings.ts';
import { watchMonitor, watchSlo, watchSource, type Watched } from './subjects.ts';
import { ownRoutes } from '../../messages/facts.ts';

/** A first step that waits longer is a gap. PagerDuty would by then have escalated. */
const LATE_AFTER_MS = 30 * MINUTE_MS;

interface Assessment {
  readonly problems: readonly Problem[];
  /** Whether it is routed to a person, or to a channel that pages. */
  readonly pages: boolean;
  /** What to say if it paged before a change. Without rotations, not paging is no gap by itself. */
  readonly ifItPaged?: Problem;
}

export interface Surveyed extends Assessment {
  readonly subject: Watched;
}

interface Scope {
  readonly monitors: readonly RoutedMonitor[];
  /** False if `monitors` are only some, so that SLOs cannot be judged. */
  readonly isWhole: boolean;
  /** The shared channels whose messages do not arrive. */
  readonly failing?: readonly string[];
}

export interface Survey {
  readonly subjects: readonly Surveyed[];
  /** Until then, only a change of the settings changes it. */
  readonly validUntilMs: number;
}

export async function survey(settings: Settings, scope: Scope, nowMs: number): Promise<Survey> {
  const { monitors, isWhole } = scope;
  const find = indexByTraits(monitors, listTraits);
  const slos = await mapInSlices(isWhole ? settings.slos : [], (slo) => watchSlo(slo, find));
  const watched = [
    ...monitors.flatMap(watchMonitor),
    ...slos.flat(),
    ...settings.sources.map((source) => watchSource(source, settings, nowMs)),
  ];
  const assessor = new Assessor(settings, scope, watched, nowMs);
  const subjects: Surveyed[] = [];
  const signatures = await mapInSlices(watched, (subject) => assessor.sign(subject));
  const assessed = new Map<string, Assessment>();
  for (const [i, subject] of watched.entries()) {
    const signature = signatures[i] ?? '';
    const assessment = assessed.get(signature) ?? (await assessor.assess(subject));
    assessed.set(signature, assessment);
    subjects.push({ subject, ...assessment });
  }
  return { subjects, validUntilMs: assessor.handovers.changesAtMs };
}

/** The channels that would get an outage of any of the monitors, at any of the coming handovers. */
export async function listNotified(
  settings: Settings,
  monitors: readonly RoutedMonitor[],
  nowMs: number,
): Promise<Set<string>> {
  const watched = monitors.flatMap(watchMonitor);
  const assessor = new Assessor(settings, { monitors, isWhole: false }, watched, nowMs);
  const signed = await mapInSlices(watched, (one) => [assessor.sign(one), one] as const);
  const each = await mapInSlices([...new Map(signed).values()], (one) => assessor.listReached(one));
  return new Set(each.flat());
}

const listSelectors = ({ match, routes = [] }: Routing): ConfinedSelector[] => [
  ...(match === undefined ? [] : [match]),
  ...routes.flatMap(listSelectors),
];

class Assessor {
  readonly handovers: Handovers;
  readonly #settings: Settings;
  readonly #nowMs: number;
  readonly #failing: readonly string[];
  readonly #selectors: readonly ConfinedSelector[];
  readonly #names: readonly string[];
  readonly #covered: ReadonlyMap<string, Subject>;
  readonly #configs = new Map<number, RoutingConfig>();
  readonly #forecasts = new Map<AlertFacts, Map<number, Forecast>>();
  readonly #pause = startSlices();

  constructor(settings: Settings, scope: Scope, watched: readonly Watched[], nowMs: number) {
    const { tree, known } = settings;
    this.#settings = settings;
    this.#nowMs = nowMs;
    this.#failing = scope.failing ?? [];
    this.#selectors = listSelectors(tree);
    const own = new Set(
      watched.flatMap(({ facts }) => facts.alerts ?? []).map((one) => one.notify),
    );
    const named = [...calleesIn(tree), ...calleesOf([...own].map((notify) => ({ notify })))];
    this.#names = [...new Set(named.flatMap(({ name }) => [name, nameOnCall(name)]))];
    const used = new Set(named.map(({ id }) => id));
    this.handovers = new Handovers(
      known.rotations.filter(({ definition }) => used.has(definition.id)),
      tree,
      nowMs,
    );
    // The router looks up an SLO's monitors, to see whose teams have them all.
    const covered = new Set(watched.flatMap(({ facts }) => facts.covers ?? []));
    const plain = {
      revision: '',
      life: 'watched',
      dependsOn: [],
      settleMs: null,
      alerts: null,
    } as const;
    this.#covered = new Map(
      scope.monitors
        .filter(({ id }) => covered.has(id))
        .map((monitor) => [monitor.id, { ...plain, monitor, alerts: ownRoutes(monitor.alerts) }]),
    );
  }

  /** Equal for monitors that route alike. */
  sign({ section, id, facts }: Watched): string {
    const { monitor, alerts } = facts;
    if (section !== 'monitors' || monitor === null) return `${section}/${id}`;
    const rules = alerts ?? [
      monitor.labels[ESCALATION_LABEL],
      this.#selectors.map((selector) => Number(isSelected(monitor, selector))).join(''),
    ];
    return JSON.stringify([rules, monitor.teams, isMeantSilent(monitor)]);
  }

  listReached({ facts }: Watched): string[] {
    return this.handovers.listTimes([]).flatMap((atMs) => this.#forecast(facts, atMs).reached);
  }

  async assess(subject: Watched): Promise<Assessment> {
    const { facts } = subject;
    const ofLabel = this.#checkLabel(facts);
    if (isMeantSilent(facts.monitor)) return { problems: ofLabel, pages: false };
    if (!hasChannels(this.#settings)) return { problems: [noChannel, ...ofLabel], pages: false };
    const config = this.#configAt(this.#nowMs);
    const fix = findRotationFor(facts.monitor, this.#settings.known, config.tree);
    const origin: Origin =
      facts.alerts === null ? 'routing' : { fix: subject.section === 'monitors' ? fix : undefined };
    const found = new Map(ofLabel.map((problem) => [problem.id, problem]));
    const hours = this.handovers
      .listTimes([])
      .map((atMs) => ({ atMs, names: listNamed(facts, this.#configAt(atMs)) }));
    for (const atMs of this.handovers.listTimes([
      ...new Set(hours.flatMap(({ names }) => names)),
    ])) {
      await this.#pause();
      const fromMs = atMs === this.#nowMs ? undefined : atMs;
      for (const problem of this.#judge(subject, origin, atMs, fix !== undefined)) {
        if (!found.has(problem.id)) found.set(problem.id, { ...problem, fromMs });
      }
    }
    const answers = hours.map((one) => ({ ...one, ...this.#forecast(facts, one.atMs) }));
    const isPage = ({ receivers, callees }: Forecast): boolean =>
      receivers.some(({ channel }) => wakes(channel, config)) || callees.length > 0;
    // A chat by day and a phone by night is what hours are for. A time that no rule has thought of is not.
    const pages = answers.some(isPage);
    const left = answers.find(
      (one) => one.names.length === 0 && one.reached.length > 0 && !isPage(one),
    );
    const problems = [...found.values()];
    if (pages && left)
      problems.push({ ...betweenHours, fromMs: left.atMs === this.#nowMs ? undefined : left.atMs });
    if (pages || answers[0]?.reached.length === 0) return { problems, pages };
    const ifItPaged = pagesNobody(origin);
    const shouldPage = fix !== undefined || hasDesertedRotation(this.#settings.known);
    return { problems: shouldPage ? [...problems, ifItPaged] : problems, pages, ifItPaged };
  }

  #judge(
    { facts, milder = [] }: Watched,
    origin: Origin,
    atMs: number,
    hasRotation: boolean,
  ): Problem[] {
    const answer = this.#forecast(facts, atMs);
    const missed = answer.isOutOfHours ? [outOfHours] : this.#explainMissed(facts, answer, atMs);
    if (answer.reached.length === 0) {
      const all = [...this.#failing, ...this.#settings.known.failing];
      const failing = answer.receivers
        .map(({ channel }) => channel)
        .filter((id) => all.includes(id));
      return [failing.length > 0 ? onlyFailing(failing) : reachesNobody(origin), ...missed];
    }
    const lost = milder
      .filter((one) => this.#forecast(one, atMs).reached.length === 0)
      .map(({ severity }) => severity);
    const slow = findLate(answer, this.#configAt(atMs), hasRotation);
    const skipped = findSkipped(answer, this.#configAt(atMs));
    return [...(lost.length === 0 ? [] : [severitiesLost(lost)]), ...missed, ...skipped, ...slow];
  }

  #explainMissed(facts: AlertFacts, { callees }: Forecast, atMs: number): Problem[] {
    const { known } = this.#settings;
    const monitor = { teams: facts.monitor?.teams ?? [] };
    const scene = { ...known, monitor, atMs, reach: Reach.ALL };
    return callees.flatMap(({ name, isReached }) => {
      if (isReached) return [];
      const named = parseRecipient(name);
      // Nobody is next in a rotation of one, or when one of two covers for the other. The one on call has been paged.
      const isNext = named.kind === 'rotation' && named.isNext;
      const isAlone =
        isNext &&
        callees.some((one) => one.name === `rotation:${named.id}` && one.isReached) &&
        isMeantAlone(named.id, known, atMs);
      if (isAlone) return [];
      const why = listUnreached(name, scene).map((sentence) => sentence.replace(/\.$/, ''));
      if (why.length === 0) return [];
      return [unreachable(name, why.join('; '), this.#chooseNotice(name, why, facts, atMs))];
    });
  }

  /** Only those on call, and a person whom the routing names, are urgent enough for `oncall.gap`. */
  #chooseNotice(name: string, why: string[], facts: AlertFacts, atMs: number): Problem['notice'] {
    const { known } = this.#settings;
    const named = parseRecipient(name);
    if (why.some((one) => one.endsWith(ONLY_FAILING))) return null;
    if (why.some((one) => one.endsWith(ONLY_OWN_TEAMS))) return undefined;
    if (named.kind === 'person' && facts.alerts === null) {
      const reason = whyUnreachable(findPerson(known.people, named.id));
      return reason === null ? undefined : routedPersonNotice(named.id, reason);
    }
    if (named.kind !== 'rotation' || named.isNext) return undefined;
    const rotation = known.rotations.find(({ definition }) => definition.id === named.id);
    const detail = rotation && describeMissedShift(rotation, known, atMs, this.#nowMs);
    return detail === undefined ? undefined : { subject: named.id, detail };
  }

  #checkLabel({ monitor, alerts }: AlertFacts): Problem[] {
    const value = monitor?.labels[ESCALATION_LABEL];
    if (monitor === null || value === undefined || alerts !== null) return [];
    const isChosen = this.#selectors.some(({ labels = {} }) => {
      const pattern = labels[ESCALATION_LABEL];
      return (
        pattern !== undefined && isSelected(monitor, { labels: { [ESCALATION_LABEL]: pattern } })
      );
    });
    return isChosen ? [] : [unknownEscalation(value)];
  }

  #forecast(facts: AlertFacts, atMs: number): Forecast {
    const known = this.#forecasts.get(facts) ?? new Map<number, Forecast>();
    const answer =
      known.get(atMs) ?? forecast(facts, this.#configAt(atMs), atMs, { failing: this.#failing });
    this.#forecasts.set(facts, known.set(atMs, answer));
    return answer;
  }

  #configAt(atMs: number): RoutingConfig {
    const config =
      this.#configs.get(atMs) ?? buildConfig(this.#settings, this.#names, atMs, this.#covered);
    this.#configs.set(atMs, config);
    return config;
  }
}

function wakes(id: string, { channels }: RoutingConfig): boolean {
  const { isPaging = false, isPersonal = false } = channels.get(id) ?? {};
  return isPaging || isPersonal;
}

/** Where there is a rotation, a chat message does not count if the alert goes on to page somebody. */
function findLate({ receivers, reached }: Forecast, config: RoutingConfig, hasRotation: boolean) {
  const working = receivers.filter(({ channel }) => reached.includes(channel));
  const paging = hasRotation ? working.filter(({ channel }) => wakes(channel, config)) : [];
  const first = paging.length > 0 ? paging : working;
  const afterMs = Math.min(...first.map((one) => firstDelayMs(one) + one.groupWaitMs));
  return afterMs > LATE_AFTER_MS ? [late(afterMs, paging.length > 0)] : [];
}

const nameOnCall = (name: string): string => name.replace(/^(rotation:.*)\/next$/, '$1');

/** The rotations whose next person is paged, and whose person on call is not, by any name. */
function findSkipped({ callees, reached }: Forecast, config: RoutingConfig): Problem[] {
  return callees.flatMap(({ name, isReached }) => {
    const rotation = nameOnCall(name);
    if (!isReached || callees.some((one) => one.name === rotation)) return [];
    const channels = config.callees?.get(rotation)?.onCall.flatMap((one) => one.channels) ?? [];
    return channels.some(({ channel }) => reached.includes(channel)) ? [] : skipsOnCall(rotation);
  });
}

/** Not if it names others who have left. */
function isMeantAlone(id: string, { rotations, people }: Settings['known'], atMs: number): boolean {
  const rotation = rotations.find(({ definition }) => definition.id === id);
  if (rotation === undefined) return true;
  const named = new Set(rotation.definition.people);
  const isCovering =
    shiftsOf(rotation, atMs, atMs + 1)[0]?.isOverride === true && rotation.removed.length === 0;
  return (named.size <= 1 || isCovering) && listCalled(rotation, true, people, atMs).length === 0;
}
