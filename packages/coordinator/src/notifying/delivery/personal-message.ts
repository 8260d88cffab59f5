/** Fits a message to the person who gets it, by their roles at the time of each attempt. */
import { isNotice } from '../../messages/kinds/notice.ts';
import { groupMessages } from '../../messages/message.ts';
import type { Message } from '../../messages/story.ts';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import { signId } from '../../platform/runtime/signed-id.ts';
import { reachOf } from '../../platform/teams/index.ts';
import type { Person } from '../../recipients/on-call/people.ts';
import type { Views } from './directory.ts';
import { alertsIn, fitAlerts, teamMessage } from './team-message.ts';

export const ACK_PURPOSE = 'acknowledge';

export const writeAckUrl = (
  { secretBox, apiUrl }: { readonly secretBox: SecretBox; readonly apiUrl: string },
  message: string,
): string => `${apiUrl}/ack/${signId(secretBox, ACK_PURPOSE, message)}`;

/** Null if the person may see nothing of it. */
export async function personalMessage(
  views: Views,
  payload: Message,
  person: Person,
  apiUrl: string,
): Promise<Message | null> {
  const reach = reachOf(person.token, 'incidents:read');
  if (reach === null) return null;
  if (isNotice(payload) || alertsIn(payload).length === 0)
    return teamMessage(views, payload, reach, apiUrl);
  const fitted = await fitAlerts(views, payload, reach, apiUrl);
  // A recovery closes what their pager opened while they could see the monitor.
  const seen = fitted.filter((one) => one.type !== 'alert.withheld' || one.state === 'close');
  return seen.length === 0 ? null : groupMessages(seen, Date.parse(payload.at));
}
