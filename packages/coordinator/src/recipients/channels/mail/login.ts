/** A mail login: the channels that share one, and what its provider allows. Pure. */
import { hash } from 'node:crypto';
import type { LimitPeriod } from '@trustmonitor/channels';
import type { Channel } from '@trustmonitor/protocol';

export type EmailDefinition = Extract<Channel, { type: 'email' }>;

export const LIMIT_FIELDS = {
  minute: 'maxPerMinute',
  hour: 'maxPerHour',
  day: 'maxPerDay',
} as const satisfies Record<LimitPeriod, keyof EmailDefinition>;

export interface Limit {
  /** Infinite if none is known. */
  readonly max: number;
  /** The lowest that the login's channels state. */
  readonly stated: number | null;
  /** The server has refused more than `max`. */
  readonly isLearned: boolean;
}

export interface Login extends Readonly<Record<LimitPeriod, Limit>> {
  /** Equal for channels whose mail counts against the same limits. */
  readonly key: string;
  /** It carries alerts, and none of its channels states a quota. */
  readonly needsQuota: boolean;
}

/** What the login had sent within the period when its server refused more. */
export interface LearnedLimit extends Pick<Limit, 'stated'> {
  readonly period: LimitPeriod;
  readonly recipients: number;
}

type Assumed = Readonly<Record<LimitPeriod, number>>;

const MAILBOX: Assumed = { minute: 30, hour: Infinity, day: 500 };
/** A company's relay, or a service for bulk mail, whose plans differ. */
const OTHER_SERVER: Assumed = { minute: 600, hour: Infinity, day: Infinity };
/** These lock a mailbox that sends more. By `username host`; the first that fits counts. */
const PROVIDERS: readonly (readonly [RegExp, Assumed])[] = [
  [/^(?:[^@]*|.*@g(?:oogle)?mail\.com) smtp\.g(?:oogle)?mail\.com$/, MAILBOX],
  [/ smtp\.g(?:oogle)?mail\.com$/, { ...MAILBOX, day: 2_000 }],
  [/ smtp\.(?:mail\.yahoo|mail\.me|aol)\.com$/, MAILBOX],
  [/\.office365\.(?:com|us)$/, { ...MAILBOX, day: 10_000 }],
];
/** Other programs may have used up the quota, so a refusal after very few mails says little. */
const LEAST_LEARNED: Assumed = { minute: MAILBOX.minute, hour: 10, day: 10 };
/** One server answers on all of them. */
const USUAL_PORTS = [25, 465, 587];

export const isEmail = (channel: Channel): channel is EmailDefinition => channel.type === 'email';

const nameLogin = ({ username = '', host }: EmailDefinition): string =>
  `${username} ${host}`.toLowerCase();

export function identifyLogin(channel: EmailDefinition): string {
  const { port = 25 } = channel;
  const name = `${nameLogin(channel)} ${USUAL_PORTS.includes(port) ? '' : port}`;
  // Some providers take an API key as the user name.
  return hash('sha256', name, 'base64url');
}

interface Known {
  readonly learned: readonly LearnedLimit[];
  /** The ids of the channels that get no alerts. */
  readonly alertless: readonly string[];
}

/** The lowest limit that any of the login's channels states counts, or else its provider's. A refusal lowers either. */
export function findLogin(
  channel: EmailDefinition,
  all: readonly Channel[],
  { learned, alertless }: Known,
): Login {
  const key = identifyLogin(channel);
  const sharing = [channel, ...all.filter(isEmail).filter((one) => identifyLogin(one) === key)];
  const assumed =
    PROVIDERS.find(([pattern]) => pattern.test(nameLogin(channel)))?.[1] ?? OTHER_SERVER;
  const findLimit = (period: LimitPeriod): Limit => {
    const values = sharing.flatMap((one) => one[LIMIT_FIELDS[period]] ?? []);
    const stated = values.length === 0 ? null : Math.min(...values);
    const max = stated ?? assumed[period];
    const { recipients = Infinity } =
      learned.find((one) => one.period === period && one.stated === stated) ?? {};
    return { max: Math.min(max, recipients), stated, isLearned: recipients < max };
  };
  const [minute, hour, day] = [findLimit('minute'), findLimit('hour'), findLimit('day')];
  const carriesAlerts = sharing.some(({ id }) => !alertless.includes(id));
  const needsQuota = carriesAlerts && hour.stated === null && day.stated === null;
  return { key, minute, hour, day, needsQuota };
}

/** The limit to keep after the server has refused more than `sent` within the period; null to keep the present one. */
export function learnLimit(login: Login, period: LimitPeriod, sent: number): LearnedLimit | null {
  const { max, stated } = login[period];
  // A stated rate stays: a burst can exceed it for seconds, and a pause makes up for that.
  if (period === 'minute' && stated !== null) return null;
  // A minute's count spans up to two, so it may not be below the rate that was just refused.
  const most = period === 'minute' ? Math.floor(max / 2) : max;
  const recipients = Math.max(LEAST_LEARNED[period], Math.min(sent, most));
  return recipients < max ? { period, recipients, stated } : null;
}
