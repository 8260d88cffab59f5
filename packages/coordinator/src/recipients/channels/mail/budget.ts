/** How much of a login's limits mail other than alerts may use, and how long it then takes. Pure. */
import type { LimitPeriod } from '@trustmonitor/channels';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '@trustmonitor/protocol';
import { LIMIT_FIELDS, type Login } from './login.ts';

/** In the order of the queue, which alerts pass. A person waits for an `account` link or a `requested` mail. */
export const PRIORITIES = ['account', 'requested', 'news', 'invitation'] as const;
export type Priority = (typeof PRIORITIES)[number];

/** How much of a quota may be used before such mail stops. The rest is left to the more urgent. */
const QUOTA_SHARES: Readonly<Record<Priority, number>> = {
  account: 0.95,
  requested: 0.9,
  news: 0.9,
  invitation: 0.5,
};
/** The same in mails a day, for a login that needs a quota. Free plans allow 100, and half of that is left to alerts. */
export const WITHOUT_QUOTA: Readonly<Record<Priority, number>> = {
  account: Infinity,
  requested: 50,
  news: 40,
  invitation: 40,
};
/** Of 30 mails in any minute, this leaves two to alerts. */
const PACE_SHARE = 0.925;

const COUNTS = ['others', 'day', 'hour'] as const;

/** Recipients within the last hour and the last day. `others`: those of the day whose mail was not an alert. */
export type Usage = Readonly<Record<(typeof COUNTS)[number], number>>;

const UNUSED: Usage = { others: 0, day: 0, hour: 0 };

export const findIntervalMs = ({ minute }: Login): number => MINUTE_MS / (minute.max * PACE_SHARE);

/** The usage at which such mail stops. */
export const findBudget = (login: Login, priority: Priority): Usage => ({
  others: login.needsQuota ? WITHOUT_QUOTA[priority] : Infinity,
  day: Math.floor(login.day.max * QUOTA_SHARES[priority]),
  hour: Math.floor(login.hour.max * QUOTA_SHARES[priority]),
});

export interface Bottleneck {
  /** Such as `90 mails a day besides alerts`. */
  readonly limit: string;
  /** A sentence without its full stop. */
  readonly advice: string;
}

const PER = { minute: 'a minute', hour: 'an hour', day: 'a day' } as const;

function describeLimit(login: Login, period: LimitPeriod, amount: number): Bottleneck {
  const { max, isLearned } = login[period];
  const field = LIMIT_FIELDS[period];
  return {
    limit: `${amount} mails ${PER[period]}${period === 'minute' ? '' : ' besides alerts'}`,
    advice: isLearned
      ? `Its server has refused more than ${max} ${PER[period]}. If your provider now allows more, set the channel's ${field} to a new value`
      : `Use a service for bulk mail, or raise the channel's ${field} if its provider allows more`,
  };
}

function describeBudget(login: Login, budget: Usage, count: keyof Usage): Bottleneck {
  if (count !== 'others') return describeLimit(login, count, budget[count]);
  return {
    limit: `${budget.others} mails a day besides alerts`,
    advice: `Its quota is unknown, and alerts need it too: set the channel's maxPerDay to what your provider allows`,
  };
}

/** The budget that is used up; null if such mail may still leave. */
export function findUsedUp(login: Login, priority: Priority, used: Usage): Bottleneck | null {
  const budget = findBudget(login, priority);
  const count = COUNTS.find((one) => used[one] >= budget[one]);
  return count === undefined ? null : describeBudget(login, budget, count);
}

/** How long so many news take at most, and the limit that decides it. */
export function estimateNews(login: Login, mails: number, used = UNUSED) {
  const budget = findBudget(login, 'news');
  const paced = {
    ms: mails * findIntervalMs(login),
    ...describeLimit(login, 'minute', login.minute.max),
  };
  return COUNTS.map((count) => {
    const beyond = mails - Math.max(0, budget[count] - used[count]);
    const periods = beyond > 0 ? Math.ceil(beyond / budget[count]) : 0;
    const ms = periods * (count === 'hour' ? HOUR_MS : DAY_MS);
    return { ms, ...describeBudget(login, budget, count) };
  }).reduce((slowest, one) => (one.ms > slowest.ms ? one : slowest), paced);
}

/** `about 9 minutes` */
export function describeEstimate(ms: number): string {
  const minutes = Math.ceil(ms / MINUTE_MS);
  if (minutes <= 1) return 'about a minute';
  if (minutes < 120) return `about ${minutes} minutes`;
  const hours = Math.round(minutes / 60);
  return hours < 48 ? `about ${hours} hours` : `about ${Math.round(hours / 24)} days`;
}
