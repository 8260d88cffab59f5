import type { Queryable } from '../../../platform/store/database.ts';
import {
  MAX_UNCONFIRMED,
  selectRefusingPages,
} from '../../../platform/store/subscription-requests.ts';
import { selectMailChannels } from '../../../platform/store/channels.ts';
import { FAILING_CHANNELS, selectUsage } from '../../../recipients/channels/mail/login-table.ts';
import {
  describeEstimate,
  estimateMs,
  findBudget,
  findLogin,
  isEmail,
} from '../../../recipients/channels/mail/login.ts';
import type { Notice } from './notices.ts';

export async function findFailingPages(db: Queryable): Promise<Notice[]> {
  const [pages, mail] = await Promise.all([selectRefusingPages(db), findFailingMail(db)]);
  const refusing = pages.map((page): Notice => {
    const subject = `${page} (page limit)`;
    const detail = `The status page ${page} refuses all new subscriptions: ${MAX_UNCONFIRMED.page} are unconfirmed`;
    return { topic: 'subscribers.failing', subject, detail, blinds: false };
  });
  return [...mail, ...refusing];
}

const PAGE_CHANNEL = `p.definition #>> '{updates,channel}'`;
const IS_PUBLISHED = `p.definition ->> 'draft' is distinct from 'true'`;
/** A shorter mailing is no backlog. */
const BACKLOG_MS = 300_000;

/** Pages whose mail has failed for five minutes, through no fault of the recipients. */
async function findFailingMail(db: Queryable): Promise<Notice[]> {
  const { rows } = await db.query<{ page: string; error: string }>(
    `select p.id as page, error from status_page p join ${FAILING_CHANNELS} f on f.channel = ${PAGE_CHANNEL}
      where ${IS_PUBLISHED} order by p.id`,
  );
  return rows.map(({ page: subject, error }) => {
    const detail = `The status page ${subject} cannot email its subscribers: ${error}`;
    return { topic: 'subscribers.failing', subject, detail, blinds: false };
  });
}

/** Pages whose subscribers wait for the limits of a login. A notice stays open until the last has mail. */
export async function findBacklogs(
  db: Queryable,
  known: readonly Pick<Notice, 'subject'>[],
): Promise<Notice[]> {
  const { rows } = await db.query<{ page: string; channel: string; waiting: number }>(
    `select page, ${PAGE_CHANNEL} as channel, waiting from status_page_mailing join status_page p on p.id = page
      where waiting > 0 and ${IS_PUBLISHED} order by page`,
  );
  if (rows.length === 0) return [];
  const channels = (await selectMailChannels(db)).map(({ definition }) => definition);
  const usage = await selectUsage(db);
  const pages = rows.flatMap((row) => {
    const channel = channels.filter(isEmail).find(({ id }) => id === row.channel);
    return channel === undefined ? [] : { ...row, login: findLogin(channel, channels) };
  });
  return pages.flatMap(({ page, channel, waiting, login }): Notice[] => {
    const all = pages.reduce(
      (sum, one) => sum + (one.login.key === login.key ? one.waiting : 0),
      0,
    );
    const used = usage.get(login.key) ?? 0;
    const ms = estimateMs(login, all, used);
    const subject = `${page} (backlog)`;
    if (ms < BACKLOG_MS && !known.some((one) => one.subject === subject)) return [];
    const limit =
      used + all > findBudget(login, 'news')
        ? `${login.maxPerDay} mails a day (maxPerDay)`
        : `${login.maxPerMinute} mails a minute (maxPerMinute)`;
    const who = waiting === 1 ? '1 subscriber' : `${waiting} subscribers`;
    const detail = `The status page ${page} has news for ${who} waiting. Sending takes ${describeEstimate(ms)}, because the channel ${channel} is limited to ${limit}`;
    return [{ topic: 'subscribers.failing', subject, detail, blinds: false }];
  });
}
