/** Finds the pages that have more subscribers than their mail login can serve. */
import { HOUR_MS, type Channel, type MailShortfall, type StatusPage } from '@trustmonitor/protocol';
import { describeEstimate, estimateNews } from '../../../recipients/channels/mail/budget.ts';
import { isEmail } from '../../../recipients/channels/mail/login.ts';
import { readLogin } from '../../../recipients/channels/mail/read-login.ts';
import { selectMailChannels } from '../../../platform/store/channels.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { countRecipients } from '../tables/mailing-table.ts';

/** Most outages are over by then. */
const MAX_MAILING_MS = HOUR_MS;

interface Planned {
  /** By default the stored ones. */
  readonly channels?: readonly Channel[];
  /** Subscribers that each page is about to get. */
  readonly added?: number;
}

export async function findShortfalls(
  db: Queryable,
  pages: readonly StatusPage[],
  { channels: planned, added = 0 }: Planned = {},
): Promise<MailShortfall[]> {
  const mailing = pages.filter(({ updates }) => updates?.channel !== undefined);
  if (mailing.length === 0) return [];
  const channels = planned ?? (await selectMailChannels(db)).map(({ definition }) => definition);
  const counts = await countRecipients(
    db,
    mailing.map(({ id }) => id),
  );
  const shortfalls: MailShortfall[] = [];
  for (const { id: page, updates } of mailing) {
    const channel = channels.filter(isEmail).find(({ id }) => id === updates?.channel);
    const count = (counts.get(page) ?? 0) + added;
    if (channel === undefined || count === 0) continue;
    const { ms, limit, advice } = estimateNews(await readLogin(db, channel, channels), count);
    if (ms <= MAX_MAILING_MS) continue;
    const detail = `The status page ${page} has ${count} subscribers, and the channel ${channel.id} sends at most ${limit}, so one update takes ${describeEstimate(ms)}`;
    shortfalls.push({ page, detail, advice });
  }
  return shortfalls;
}
