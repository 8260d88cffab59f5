/** Counts alert mails against their login. Those that are sent without the database wait here until it is back. */
import type { Delivery } from '@trustmonitor/channels';
import { isTrustMonitorError, MINUTE_MS } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import { channelIdOf, type StoredChannel } from '../../platform/store/channels.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { isEmail } from '../../recipients/channels/mail/login.ts';
import { noteAlertMail } from '../../recipients/channels/mail/turn.ts';
import { hasReached, type Send } from './send-message.ts';

export interface UncountedMail {
  readonly stored: StoredChannel;
  readonly delivery: Delivery;
}

interface Deps {
  readonly database: Queryable;
  readonly log: Logger;
  /** Outlasts a reload of the coordinator's parts. */
  readonly uncounted: Set<UncountedMail>;
}

export class AlertMailCounter extends BackgroundJob<Deps> {
  protected readonly plan = {
    name: 'count-alert-mails',
    level: 'debug',
    everyMs: MINUTE_MS,
    retryMs: 1_000,
  } as const;

  /** Returns a `send` whose mails are counted. */
  watch(send: Send): Send {
    return async (stored, message, attempt) => {
      const delivery = await send(stored, message, attempt);
      const isAnswered = !attempt.signal.aborted || hasReached(delivery);
      if (isAnswered && isEmail(stored.definition)) {
        this.deps.uncounted.add({ stored, delivery });
        this.wake();
      }
      return delivery;
    };
  }

  async run(): Promise<void> {
    const { database, log, uncounted } = this.deps;
    for (const mail of uncounted) {
      await noteAlertMail(database, mail.stored, mail.delivery).catch((err: unknown) => {
        if (isTrustMonitorError(err, 'postgres.unavailable')) throw err;
        log.warn(
          { err, channel: channelIdOf(mail.stored) },
          'cannot count a mail against its login',
        );
      });
      uncounted.delete(mail);
    }
  }
}
