/** A mail login: the channels that share one, and what its provider allows. Pure. */
import { hash } from 'node:crypto';
import { DAY_MS, MINUTE_MS, type Channel } from '@trustmonitor/protocol';

export type EmailDefinition = Extract<Channel, { type: 'email' }>;

export interface Login {
  /** Equal for channels whose mail counts against the same limits. */
  readonly key: string;
  readonly maxPerMinute: number;
  readonly maxPerDay: number;
}

/** In the order of the queue, which alerts pass. A person waits for an `account` link or a `requested` mail. */
export const PRIORITIES = ['account', 'requested', 'news', 'invitation'] as const;
export type Priority = (typeof PRIORITIES)[number];

/** How much of the daily limit may be used before such mail stops. The rest is left to the more urgent. */
const DAILY_SHARES: Readonly<Record<Priority, number>> = {
  account: 0.95,
  requested: 0.9,
  news: 0.9,
  invitation: 0.5,
};
/** Of 30 mails in any minute, this leaves two to alerts. */
const PACE_SHARE = 0.925;

type Limits = readonly [perMinute: number, perDay: number];

/** Those of Microsoft 365. */
const DEFAULT_LIMITS: Limits = [30, 10_000];
/** By `username host`. The first that fits counts. */
const PROVIDERS: readonly (readonly [RegExp, Limits])[] = [
  [/^(?:[^@]*|.*@g(?:oogle)?mail\.com) smtp\.g(?:oogle)?mail\.com$/, [30, 500]],
  [/ smtp\.g(?:oogle)?mail\.com$/, [30, 2_000]],
  [/ smtp\.(?:mail\.yahoo|mail\.me|aol)\.com$/, [30, 500]],
  // Services for bulk mail, whose plans differ.
  [/ email-smtp\.[\w-]+\.amazonaws\.com$/, [600, 50_000]],
  [/\.(?:sendgrid\.net|mailgun\.org|postmarkapp\.com|sparkpostmail\.com)$/, [600, 50_000]],
];
/** One server answers on all of them. */
const USUAL_PORTS = [25, 465, 587];

export const isEmail = (channel: Channel): channel is EmailDefinition => channel.type === 'email';

const nameLogin = ({ username = '', host }: EmailDefinition): string =>
  `${username} ${host}`.toLowerCase();

function identifyLogin(channel: EmailDefinition): string {
  const { port = 25 } = channel;
  const name = `${nameLogin(channel)} ${USUAL_PORTS.includes(port) ? '' : port}`;
  // Some providers take an API key as the user name.
  return hash('sha256', name, 'base64url');
}

/** The lowest limit that any of the login's channels states counts, or else its provider's. */
export function findLogin(channel: EmailDefinition, all: readonly Channel[]): Login {
  const key = identifyLogin(channel);
  const sharing = [channel, ...all.filter(isEmail).filter((one) => identifyLogin(one) === key)];
  const [perMinute, perDay] =
    PROVIDERS.find(([pattern]) => pattern.test(nameLogin(channel)))?.[1] ?? DEFAULT_LIMITS;
  const findLowest = (field: 'maxPerMinute' | 'maxPerDay', otherwise: number): number => {
    const stated = sharing.flatMap((one) => one[field] ?? []);
    return stated.length === 0 ? otherwise : Math.min(...stated);
  };
  return {
    key,
    maxPerMinute: findLowest('maxPerMinute', perMinute),
    maxPerDay: findLowest('maxPerDay', perDay),
  };
}

export const findIntervalMs = ({ maxPerMinute }: Login): number =>
  MINUTE_MS / (maxPerMinute * PACE_SHARE);

export const findBudget = ({ maxPerDay }: Login, priority: Priority): number =>
  Math.floor(maxPerDay * DAILY_SHARES[priority]);

/** How long so many mails take at most, after `used` within the last day. */
export function estimateMs(login: Login, mails: number, used = 0, priority: Priority = 'news') {
  const budget = findBudget(login, priority);
  const beyond = mails - Math.max(0, budget - used);
  const days = beyond > 0 ? Math.ceil(beyond / budget) : 0;
  return Math.max(mails * findIntervalMs(login), days * DAY_MS);
}

/** `about 9 minutes` */
export function describeEstimate(ms: number): string {
  const minutes = Math.ceil(ms / MINUTE_MS);
  if (minutes <= 1) return 'about a minute';
  if (minutes < 120) return `about ${minutes} minutes`;
  const hours = Math.round(minutes / 60);
  return hours < 48 ? `about ${hours} hours` : `about ${Math.round(hours / 24)} days`;
}
