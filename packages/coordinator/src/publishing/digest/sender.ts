/** Offers the mail queue the digest of the last week, once for each recipient. */
import type { MailQueue, WaitingMail } from '../../recipients/channels/mail/queue.ts';
import { writeDigest, type Week } from '../../messages/kinds/digest.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import { claimRecipient, recordDigest, selectNextRecipient } from './digest-table.ts';
import { polled } from '../../platform/store/has-rows.ts';
import { dueWeekEndMs, readWeek } from './week.ts';

interface DigestDeps extends TaskDeps {
  readonly mail: MailQueue;
  readonly publicUrl: string;
}

export class DigestSender extends BackgroundJob<DigestDeps> {
  protected readonly plan = { name: 'send-weekly-digest', everyMs: 60_000, firstInMs: 60_000 };

  async run(): Promise<void> {
    const { database, clock, mail, publicUrl } = this.deps;
    const until = new Date(dueWeekEndMs(clock()));
    const first = await selectNextRecipient(polled(database), until, new Date(clock()));
    if (first === null) return;
    let week: Week | null = null;
    const next = async (): Promise<WaitingMail | null> => {
      const recipient = await selectNextRecipient(database, until, new Date(clock()));
      if (recipient?.channel !== first.channel) return null;
      const { address, failures } = recipient;
      return {
        id: address,
        sinceMs: until.getTime(),
        failures,
        write: async () => {
          if (!(await claimRecipient(database, address, until, new Date(clock())))) return null;
          week ??= await readWeek(database, until.getTime());
          return { to: address, letter: writeDigest(week, publicUrl) };
        },
        record: (outcome) => recordDigest(database, address, until, outcome, clock()),
      };
    };
    await mail.offer({ name: 'digest', channel: first.channel, priority: 'news', next });
  }
}
