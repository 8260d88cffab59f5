import type { Queryable } from '../../../platform/store/database.ts';
import {
  MAX_UNCONFIRMED,
  selectRefusingPages,
} from '../../../platform/store/subscription-requests.ts';
import { selectMailChannels } from '../../../platform/store/channels.ts';
import { FAILING_CHANNELS, selectUsage } from '../../../recipients/channels/mail/login-table.ts';
import {
  describeEstimate,
  estimateNews,
  findUsedUp,
  WITHOUT_QUOTA,
} from '../../../recipients/channels/mail/budget.ts';
import { identifyLogin, isEmail } from '../../../recipients/channels/mail/login.ts';
import { readLogin } from '../../../recipients/channels/mail/read-login.ts';
import { REFUSED_LINES } from '../../../recipients/channels/mail/refusals-table.ts';
import type { Notice } from './notices.ts';

const toNotice = (subject: string, detail: string): Notice => ({
  topic: 'subscribers.failing',
  subject,
  detail,
  blinds: false,
});

export async function findFailingPages(db: Queryable): Promise<Notice[]> {
  const [pages, mail] = await Promise.all([selectRefusingPages(db), findFailingMail(db)]);
  const refusing = pages.map((page): Notice => {
    const subject = `${page} (page limit)`;
    const detail = `The status page ${page} refuses all new subscriptions: ${MAX_UNCONFIRMED.page} are unconfirmed`;
    return toNotice(subject, detail);
  });
  return [...mail, ...refusing];
}

const PAGE_CHANNEL = `p.definition #>> '{updates,channel}'`;
const IS_PUBLISHED = `p.definition ->> 'draft' is distinct from 'true'`;
/** A shorter mailing is no backlog. */
const BACKLOG_MS = 300_000;

/** The pages and the other lines whose mail has failed for five minutes, while none got through. */
async function findFailingMail(db: Queryable): Promise<Notice[]> {
  const { rows } = await db.query<{ name: string; isPage: boolean; error: string }>(
    `select distinct on (1, 2) coalesce(page, line) as name, page is not null as "isPage", error from (
       select null as line, p.id as page, error from status_page p join ${FAILING_CHANNELS} f on f.channel = ${PAGE_CHANNEL}
       union all select 'digest', null, error from digest_recipient join ${FAILING_CHANNELS} f using (channel)
        where last_error is not null
       union all select * from ${REFUSED_LINES} r) as failing
       left join status_page p on p.id = page
      where ${IS_PUBLISHED} order by 1, 2, 3`,
  );
  return rows.map(({ name, isPage, error }) =>
    isPage
      ? toNotice(name, `The status page ${name} cannot email its subscribers: ${error}`)
      : toNotice(`${name} (mail)`, `The ${name} cannot be emailed: ${error}`),
  );
}

interface Waiting {
  readonly page: string;
  readonly channel: string;
  readonly waiting: number;
}

/** The mail that waits for the limits of a login. A page's notice stays open until its last subscriber has mail. */
export async function findBacklogs(
  db: Queryable,
  known: readonly Pick<Notice, 'subject'>[],
): Promise<Notice[]> {
  const [{ rows }, busy] = await Promise.all([
    db.query<Waiting>(
      `select page, ${PAGE_CHANNEL} as channel, waiting from status_page_mailing join status_page p on p.id = page
        where waiting > 0 and ${IS_PUBLISHED} order by page`,
    ),
    selectUsage(db, WITHOUT_QUOTA.news),
  ]);
  if (rows.length + busy.size === 0) return [];
  const channels = (await selectMailChannels(db))
    .map(({ definition }) => definition)
    .filter(isEmail);
  const usage = await selectUsage(db);
  const notices: Notice[] = [];
  for (const [key, sharing] of Map.groupBy(channels, identifyLogin)) {
    const [first] = sharing.toSorted((a, b) => a.id.localeCompare(b.id));
    const pages = rows.filter(({ channel }) => sharing.some(({ id }) => id === channel));
    if (first === undefined || (pages.length === 0 && !busy.has(key))) continue;
    const login = await readLogin(db, first, sharing);
    const all = pages.reduce((sum, { waiting }) => sum + waiting, 0);
    const estimate = estimateNews(login, all, usage.get(key));
    const isShown = ({ page }: Waiting): boolean =>
      estimate.ms >= BACKLOG_MS || known.some(({ subject }) => subject === nameBacklog(page));
    notices.push(...pages.filter(isShown).map((one) => describeBacklog(one, estimate)));
    // Invitations, digests and reports stop too, and have no backlog of their own.
    const used = pages.length === 0 && login.needsQuota ? busy.get(key) : undefined;
    const usedUp = used === undefined ? null : findUsedUp(login, 'news', used);
    if (usedUp === null) continue;
    const detail = `The channel ${first.id} has sent its ${usedUp.limit}, so further news wait. ${usedUp.advice}`;
    notices.push(toNotice(`${first.id} (quota)`, detail));
  }
  return notices;
}

const nameBacklog = (page: string): string => `${page} (backlog)`;

function describeBacklog(
  { page, channel, waiting }: Waiting,
  { ms, limit, advice }: ReturnType<typeof estimateNews>,
): Notice {
  const who = waiting === 1 ? '1 subscriber' : `${waiting} subscribers`;
  const detail = `The status page ${page} has news for ${who} waiting. Sending takes ${describeEstimate(ms)}, because the channel ${channel} sends at most ${limit}. ${advice}`;
  return toNotice(nameBacklog(page), detail);
}
