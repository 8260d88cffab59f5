/** The notifications for the start and end of a burn rate alert. */
import { budgetWords, burnPairOf, burningWords, type BurnNews } from '@trustmonitor/alerting';
import { formatDuration, formatTimestamp } from '@trustmonitor/protocol';
import { pagesOf } from '../messages/links.ts';
import { runbookUrl } from '../messages/runbooks.ts';
import type { BurnChange } from './burns.ts';
import { targetOf, type Spent } from './status.ts';
import type { SloMessage } from '../messages/payloads.ts';

/** `spent` covers the SLO's full window; null if it was deleted. */
export function sloMessage(
  change: BurnChange,
  news: BurnNews,
  spent: Spent | null,
  { nowMs, apiUrl }: { readonly nowMs: number; readonly apiUrl: string },
): SloMessage {
  const { slo, sli, objective, before, rates } = change;
  const { name: pair, longMs, shortMs, severity } = burnPairOf(news.pair);
  const rate = rates.find((one) => one.pair.name === pair);
  return {
    type: `slo.${news.type}`,
    at: formatTimestamp(nowMs),
    since: formatTimestamp(before?.sinceMs ?? nowMs),
    slo,
    name: objective?.name ?? slo,
    sli,
    monitor: objective?.monitor ?? null,
    severity,
    summary: summaryOf(change, news, spent),
    objective:
      objective === null
        ? null
        : { target: targetOf(objective, sli), window: formatDuration(objective.level.windowMs) },
    burn: {
      pair,
      long: formatDuration(longMs),
      short: formatDuration(shortMs),
      longRate: rate?.long ?? null,
      shortRate: rate?.short ?? null,
    },
    budget: spent === null ? null : budgetOf(spent),
    links: {
      slo: pagesOf(apiUrl).slo(slo),
      runbook: runbookUrl(apiUrl, 'slo.burning'),
    },
  };
}

function budgetOf({ budget }: Spent): SloMessage['budget'] {
  const { totalMs, spentMs, leftMs } = budget;
  return { totalMs, spentMs, leftMs };
}

function summaryOf(
  { slo, sli, objective, rates }: BurnChange,
  { type, pair }: BurnNews,
  spent: Spent | null,
): string {
  const name = objective?.name ?? slo;
  const which = `error budget of ${sli}`;
  if (objective === null || spent === null || rates.length === 0) {
    return `${name}: its ${which} is no longer tracked`;
  }
  const { windowMs } = objective.level;
  if (type === 'recovered') {
    return `${name}: its ${which} does not burn at ${pair} any more; ${budgetWords(spent.budget, windowMs)}`;
  }
  const rate = rates.find((one) => one.pair.name === pair)?.long ?? burnPairOf(pair).factor;
  return `${name} burns its ${which}: ${burningWords(spent.budget, windowMs, rate)}`;
}
