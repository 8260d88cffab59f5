/** Mail that is not an alert, sent through the server of an email channel. */
import type { SecretBox } from '../../runtime/secret-box.ts';
import { selectChannel } from '../../store/channels.ts';
import type { Queryable } from '../../store/database.ts';
import { unsealChannel } from './channels.ts';
import { transportOf } from './email.ts';

interface Mail {
  readonly senderName: string;
  readonly to: string;
  readonly subject: string;
  readonly text: string;
  readonly html?: string;
  readonly headers?: Readonly<Record<string, string>>;
}

export async function openEmailChannel(db: Queryable, secretBox: SecretBox, id: string) {
  const stored = await selectChannel(db, id);
  const channel = stored && unsealChannel(stored, secretBox);
  if (channel?.type !== 'email') throw new Error(`there is no email channel ${id}`);
  return channel;
}

/** Throws if the channel is gone or its server refuses the mail. */
export async function sendMail(
  { database, secretBox }: { readonly database: Queryable; readonly secretBox: SecretBox },
  channelId: string,
  { senderName, headers, ...mail }: Mail,
): Promise<void> {
  const channel = await openEmailChannel(database, secretBox, channelId);
  const transport = transportOf(channel);
  try {
    await transport.sendMail({
      ...mail,
      from: { name: senderName, address: channel.from },
      headers: { 'auto-submitted': 'auto-generated', ...headers },
    });
  } catch (error) {
    // A server may repeat the password in its refusal, so only codes are passed on.
    const { code = 'failed', responseCode = '' } = error as {
      code?: string;
      responseCode?: number;
    };
    // oxlint-disable-next-line preserve-caught-error
    throw new Error(`${channel.host} did not accept the mail: ${code} ${responseCode}`.trim());
  } finally {
    transport.close();
  }
}
