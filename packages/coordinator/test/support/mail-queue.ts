/** Runs one round of a job that offers mail, up to the last mail. */
import { MailQueue } from '../../src/recipients/channels/mail/queue.ts';

export async function runWithMail<Parts extends ConstructorParameters<typeof MailQueue>[0]>(
  Job: new (deps: Parts & { mail: MailQueue }) => { run(): Promise<void> },
  parts: Parts,
): Promise<void> {
  const mail = new MailQueue(parts);
  await new Job({ ...parts, mail }).run();
  await mail.whenIdle();
}
