/**
 * Sends each recipient the digest of the last week, once; a mail that fails is retried with backoff.
 *
 * Digests and monthly reports share the outbox's retry rule, but not its table. During an upgrade, the previous
 * release would send such a row of the outbox to the channel's own recipients.
 */
import { acceptUnconfirmed, sendMail } from '../../alerting/channels/send-mail.ts';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import { hasUnsentDigests, claimRecipient, markFailed, markSent } from './digest-table.ts';
import { writeDigest, type Week } from '../../alerting/messages/kinds/digest.ts';
import { dueWeekEndMs, readWeek } from './week.ts';
import { errorText } from '../../platform/runtime/errors.ts';
import { backOffSeconds } from '../../alerting/channels/delivery-backoff.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';

interface DigestDeps extends TaskDeps {
  readonly secretBox: SecretBox;
  readonly publicUrl: string;
}

export class DigestSender extends BackgroundJob<DigestDeps> {
  protected readonly plan = { name: 'send-weekly-digest', everyMs: 60_000, firstInMs: 60_000 };

  async run(): Promise<void> {
    const { database, clock, log, publicUrl } = this.deps;
    const until = new Date(dueWeekEndMs(clock()));
    if (!(await hasUnsentDigests(database, until))) return;
    let week: Week | null = null;
    while (!this.isStopping) {
      const recipient = await claimRecipient(database, until, new Date(clock()));
      if (recipient === null) return;
      const { address, channel, failures } = recipient;
      const delayMs = 1_000 * backOffSeconds(failures + 1, 'slowly');
      week ??= await readWeek(database, until.getTime());
      const mail = { to: address, letter: writeDigest(week, publicUrl), signal: this.stopSignal };
      await sendMail(this.deps, channel, mail)
        .catch(acceptUnconfirmed(log))
        .then(
          () => markSent(database, address, until),
          (error: unknown) =>
            markFailed(database, address, errorText(error), new Date(clock() + delayMs)),
        );
    }
  }
}
