import type { Queryable } from '../../../platform/store/database.ts';
import {
  MAX_UNCONFIRMED,
  selectRefusingPages,
} from '../../../platform/store/subscription-requests.ts';
import type { Notice } from './notices.ts';

export async function findFailingPages(db: Queryable): Promise<Notice[]> {
  const [pages, mail] = await Promise.all([selectRefusingPages(db), findFailingMail(db)]);
  const refusing = pages.map(({ page, client }): Notice => {
    const whom =
      client === null
        ? `all new subscriptions: ${MAX_UNCONFIRMED.page} are unconfirmed`
        : `subscriptions from ${client}, which has ${MAX_UNCONFIRMED.client} unconfirmed ones. If that is your proxy, set TM_TRUSTED_PROXIES`;
    const subject = `${page} (${client === null ? 'page' : 'client'} limit)`;
    const detail = `The status page ${page} refuses ${whom}`;
    return { topic: 'subscribers.failing', subject, detail, blinds: false };
  });
  return [...mail, ...refusing];
}

/**
 * Pages whose mail has failed for five minutes, through no fault of the recipients and for all of
 * them. A subscriber's cursor lags two minutes behind its last mail.
 */
async function findFailingMail(db: Queryable): Promise<Notice[]> {
  const { rows } = await db.query<{ page: string; error: string }>(
    `select page, error
       from (select page, min(failing_since) as since, max(last_error) as error
               from status_page_subscriber
              where failing_since < $now - interval '5 minutes' and retry_at > $now - interval '1 hour'
                and kind = 'email' and confirmed_at is not null and suspended_at is null
              group by page) f
      where not exists (select from status_page_subscriber s
                         where s.page = f.page and kind = 'email' and confirmed_at is not null
                           and failures = 0 and sent_until > f.since - interval '3 minutes')
      order by page`,
  );
  return rows.map(({ page: subject, error }) => {
    const detail = `The status page ${subject} cannot email its subscribers: ${error}`;
    return { topic: 'subscribers.failing', subject, detail, blinds: false };
  });
}
