/** The start and end of a burn rate alert, and a budget that is used up. */
import {
  rateWords,
  budgetWords,
  describeShareUsed,
  burningWords,
  burnPairOf,
  type Budget,
  type BurnNews,
  type BurnRates,
} from '@trustmonitor/alerting';
import {
  formatTimestamp,
  formatDuration,
  type Timestamp,
  type SliStatus,
} from '@trustmonitor/protocol';
import { burnKey, budgetKey } from '../facts.ts';
import type { AlertKind } from '../kind.ts';
import { pagesOf } from '../links.ts';
import { runbookUrl } from '../runbooks.ts';
import { describeSpan, fact, factIf, linksTo, timeFacts } from '../story-facts.ts';

/** Evaluations are a minute apart. After a longer pause, the last rate says little. */
const MAX_PROJECTION_MS = 120_000;

export interface SloMessage {
  readonly type: 'slo.burning' | 'slo.recovered';
  readonly at: Timestamp;
  readonly since: Timestamp;
  /** The id of the warning by which it is acknowledged. */
  readonly warning?: string;
  readonly slo: string;
  readonly name: string;
  readonly sli: SliStatus['sli'];
  /** Present if it counts users' requests. */
  readonly source?: 'traffic';
  /** Null for an SLO of several monitors. */
  readonly monitor: string | null;
  readonly severity: 'critical' | 'warning';
  readonly summary: string;
  /** Null if the SLO was deleted. */
  readonly objective: {
    /** Per cent. */
    readonly target: number;
    /** `30d` */
    readonly window: string;
  } | null;
  /** The pair of windows that is reported; a rate is null where nothing was measured. */
  readonly burn: {
    readonly pair: string;
    readonly long: string;
    readonly short: string;
    readonly longRate: number | null;
    readonly shortRate: number | null;
  };
  /** Null if the SLO was deleted. */
  readonly budget: Omit<Budget, 'leftRatio'> | null;
  readonly links: { readonly slo: string; readonly runbook: string };
}

/** What changes while a budget burns. */
export interface BurnFigures extends Pick<SloMessage, 'summary' | 'objective' | 'burn' | 'budget'> {
  /** When they were evaluated, and how fast the budget went then. Absent if that is not known. */
  readonly pace?: { readonly atMs: number; readonly rate: number; readonly windowMs: number };
}

export interface BudgetMessage extends Omit<SloMessage, 'type' | 'burn'> {
  readonly type: 'slo.exhausted';
}

export interface BudgetNews extends Pick<SloMessage, 'slo' | 'name' | 'sli' | 'monitor'> {
  /** Null if the SLO was deleted. */
  readonly level: {
    readonly target: number;
    readonly windowMs: number;
    readonly budget: Budget;
    readonly countsRequests?: boolean;
  } | null;
  readonly atMs: number;
  readonly sinceMs: number;
}

/** `rates` is empty if the SLO is no longer evaluated. */
export function writeBurn(
  news: BudgetNews & BurnNews,
  rates: readonly BurnRates[],
  apiUrl: string,
): SloMessage {
  const { name: pair, longMs, shortMs, severity } = burnPairOf(news.pair);
  const { long = null, short = null } = rates.find((one) => one.pair.name === pair) ?? {};
  return {
    ...writeCommon(news, apiUrl),
    type: `slo.${news.type}`,
    severity,
    summary: summarise(
      rates.length === 0 ? { ...news, level: null } : news,
      findPresentRate(pair, rates),
    ),
    burn: {
      pair,
      long: formatDuration(longMs),
      short: formatDuration(shortMs),
      longRate: long,
      shortRate: short,
    },
  };
}

/**
 * The rate of a short window: that of the long one is near the pair's factor whenever an alert starts, however bad the
 * failure is. A slower pair may be what keeps the alert open. Null if nothing was measured lately.
 */
export function findPresentRate(
  name: BurnNews['pair'],
  rates: readonly BurnRates[],
): number | null {
  const { factor } = burnPairOf(name);
  const burning = rates.find(
    ({ pair, short }) => pair.factor <= factor && (short ?? 0) >= pair.factor,
  );
  return burning?.short ?? null;
}

/** The message with these figures, after the budget has burnt at their pace until `atMs`. */
export function projectBurn(
  message: SloMessage,
  { pace, ...figures }: BurnFigures,
  atMs: number,
): SloMessage {
  const { budget: known, objective } = figures;
  if (pace === undefined || known === null || objective === null) return { ...message, ...figures };
  const { rate, windowMs } = pace;
  const { totalMs } = known;
  const ageMs = Math.min(Math.max(0, atMs - pace.atMs), MAX_PROJECTION_MS);
  const spentMs = known.spentMs + Math.round((totalMs * rate * ageMs) / windowMs);
  const budget = { totalMs, spentMs, leftMs: totalMs - spentMs };
  const words = burningWords({ ...budget, leftRatio: 1 - spentMs / totalMs }, windowMs, rate);
  return { ...message, ...figures, budget, summary: describeBurning(message, words) };
}

type Named = Pick<SloMessage, 'name' | 'sli'>;

export const nameBurn = ({ name, sli }: Named): string =>
  `${name} burns its error budget of ${sli}`;

/** For the list of alerts. It stays true when the burn has stopped, and its alert has yet to end. */
export function describeBudget(message: Named & Pick<SloMessage, 'budget' | 'objective'>) {
  const { name, sli, budget, objective } = message;
  if (budget === null || objective === null || budget.totalMs <= 0)
    return { title: nameBurn(message), reason: null };
  const share = describeShareUsed(budget.spentMs / budget.totalMs);
  return {
    title: `${name} has used ${share} of its error budget`,
    reason: `The target is ${objective.target} % ${sli} in ${objective.window}`,
  };
}

const describeBurning = (burn: Named, words: string): string => `${nameBurn(burn)}: ${words}`;

export function writeExhausted(news: BudgetNews, apiUrl: string): BudgetMessage {
  const { name, sli, level } = news;
  const figures = level === null ? '' : `: ${budgetWords(level.budget, level.windowMs)}`;
  const summary = `${name} has used up its error budget of ${sli}${figures}`;
  return { ...writeCommon(news, apiUrl), type: 'slo.exhausted', severity: 'warning', summary };
}

function writeCommon(
  { slo, name, sli, monitor, level, atMs, sinceMs }: BudgetNews,
  apiUrl: string,
): Omit<BudgetMessage, 'type' | 'severity' | 'summary'> {
  return {
    at: formatTimestamp(atMs),
    since: formatTimestamp(sinceMs),
    slo,
    name,
    sli,
    ...(level?.countsRequests === true && { source: 'traffic' }),
    monitor,
    objective: level && { target: level.target, window: formatDuration(level.windowMs) },
    budget: level && {
      totalMs: level.budget.totalMs,
      spentMs: level.budget.spentMs,
      leftMs: level.budget.leftMs,
    },
    links: { slo: pagesOf(apiUrl).slo(slo), runbook: runbookUrl(apiUrl, 'slo.burning') },
  };
}

function summarise(
  { type, name, sli, pair, level }: BudgetNews & BurnNews,
  rate: number | null,
): string {
  const which = `error budget of ${sli}`;
  if (level === null) return `${name}: its ${which} is no longer tracked`;
  const { budget, windowMs } = level;
  const left = budgetWords(budget, windowMs);
  if (type === 'recovered')
    return `${name}: its ${which} does not burn at ${pair} any more; ${left}`;
  return describeBurning(
    { name, sli },
    rate === null ? left : burningWords(budget, windowMs, rate),
  );
}

export const SLO: AlertKind<SloMessage | BudgetMessage> = {
  types: {
    'slo.burning': 'burning',
    'slo.recovered': 'no longer burning',
    'slo.exhausted': 'out of budget',
  },
  isAcknowledgeable: ({ type, warning }) => type === 'slo.burning' && warning !== undefined,
  describe(message, time) {
    const { slo, sli, name, objective, severity, links } = message;
    const isOver = message.type === 'slo.recovered';
    const common = {
      facts: factIf('Target', objective && `${objective.target} % ${sli} in ${objective.window}`),
      fields: [fact('Objective', name), ...timeFacts(message, isOver)],
      links: linksTo({ Open: links.slo, Runbook: links.runbook }),
      subject: message.monitor ?? slo,
    };
    if (message.type === 'slo.exhausted') {
      return { ...common, severity, alert: 'pulse', isQuiet: true, keys: [budgetKey(slo, sli)] };
    }
    return {
      ...common,
      lead: describeSpan(message, isOver, time),
      facts: [...common.facts, ...factIf('Burn rate', objective && describeRates(message.burn))],
      severity,
      alert: isOver ? 'close' : 'open',
      keys: [burnKey(slo, sli)],
    };
  },
};

function describeRates({ long, short, longRate, shortRate }: SloMessage['burn']): string {
  const show = (rate: number | null): string => (rate === null ? 'unknown' : rateWords(rate));
  return `${show(longRate)} in ${long}, ${show(shortRate)} in ${short}`;
}
