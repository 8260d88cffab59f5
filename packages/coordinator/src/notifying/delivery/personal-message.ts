/** Fits a message to the person who gets it, by their roles at the time of each attempt. */
import type { Scope } from '@trustmonitor/protocol';
import type { Message } from '../../messages/story.ts';
import { groupMessages, isAcknowledgeable } from '../../messages/message.ts';
import { alertsAsSeen, alertsIn, fitAlerts, teamMessage } from './team-message.ts';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { reachOf, type Reach } from '../../platform/teams/index.ts';
import type { Person } from '../../recipients/on-call/people.ts';
import { signId } from '../../platform/runtime/signed-id.ts';
import { isNotice } from '../../messages/kinds/notice.ts';

export const ACK_PURPOSE = 'acknowledge';

export const writeAckUrl = (
  { secretBox, apiUrl }: Omit<Deps, 'database'>,
  message: string,
): string => `${apiUrl}/ack/${signId(secretBox, ACK_PURPOSE, message)}`;

/** The alerts of the message for whose monitors the person has the scope. */
async function alertsFor(db: Queryable, message: Message, person: Person, scope: Scope) {
  const reach = reachOf(person.token, scope);
  if (reach === null) return [];
  const seen = await alertsAsSeen(db, message, reach);
  return seen.flatMap(({ alert, isOwn }) => (isOwn ? [alert] : []));
}

interface Deps {
  readonly database: Queryable;
  readonly secretBox: SecretBox;
  readonly apiUrl: string;
}

/** With the link that acknowledges it. Null if the person may see nothing of it. */
export async function personalMessage(
  { database, secretBox, apiUrl }: Deps,
  { id, payload }: { readonly id: string; readonly payload: Message },
  person: Person,
): Promise<(Message & { readonly acknowledgeUrl?: string }) | null> {
  const reach = reachOf(person.token, 'incidents:read');
  if (reach === null) return null;
  const message =
    isNotice(payload) || alertsIn(payload).length === 0
      ? await teamMessage(database, payload, reach, apiUrl)
      : await keepSeen(database, payload, reach, apiUrl);
  if (message === null) return null;
  const theirs = await alertsFor(database, message, person, 'incidents:write');
  if (!theirs.some(isAcknowledgeable)) return message;
  return { ...message, acknowledgeUrl: writeAckUrl({ secretBox, apiUrl }, id) };
}

async function keepSeen(db: Queryable, payload: Message, reach: Reach, apiUrl: string) {
  const fitted = await fitAlerts(db, payload, reach, apiUrl);
  // A recovery closes what their pager opened while they could see the monitor.
  const seen = fitted.filter((one) => one.type !== 'alert.withheld' || one.state === 'close');
  return seen.length === 0 ? null : groupMessages(seen, Date.parse(payload.at));
}
