/**
 * The link that acknowledges the alerts of one message. A person's own acts in their name, and ends with
 * their access. That of a shared channel needs a sign-in. Both end with the channel, and after two weeks.
 */
import { createHmac } from 'node:crypto';
import { DAY_MS, type ChannelType } from '@trustmonitor/protocol';
import { ACK_PURPOSE } from './personal-message.ts';
import { selectOutboxRow } from '../channels/outbox-table.ts';
import { LocalTime } from '../messages/local-time.ts';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import type { Actor } from '../../platform/store/audit.ts';
import type { Database } from '../../platform/store/database.ts';
import { reachOf } from '../../platform/teams/index.ts';
import type { Person } from '../on-call/people.ts';
import { claimedId, isSigned } from '../../platform/runtime/signed-id.ts';
import { LINK_DAYS } from '../../platform/retention-periods.ts';
import { findAddressee, reachToAnswer } from './addressee.ts';
import { acknowledgeAll, loadToldAlerts, type ToldAlert } from './told-alerts.ts';

const VALID_MS = LINK_DAYS * DAY_MS;
/** These post to the link itself, from a button or a program. */
const POSTING: readonly ChannelType[] = ['ntfy', 'webpush', 'webhook'];

interface Deps {
  readonly database: Database;
  readonly secretBox: SecretBox;
  readonly clock: () => number;
  readonly settings: { readonly publicUrl: string };
}

export interface AckLink {
  /** Null for a shared channel. */
  readonly person: Person | null;
  readonly alerts: readonly ToldAlert[];
  /** Whether a bare POST acknowledges. Never for a link that was sent as text. */
  readonly takesPost: boolean;
  /** Three digits that the page shows, and that a person types in a browser that is not known. */
  readonly number: string;
  /** In the zone of the channel, as its message was. */
  readonly time: LocalTime;
}

/** Changes nothing. Null if the link is not valid. The rights of `visitor` replace those of a shared channel. */
export async function openLink(
  { database, secretBox, clock }: Deps,
  secret: string,
  visitor?: Person['token'],
): Promise<AckLink | null> {
  if (!isSigned(secretBox, ACK_PURPOSE, secret)) return null;
  const row = await selectOutboxRow(database, claimedId(secret) ?? '');
  if (row === null || clock() - row.createdAt.getTime() > VALID_MS) return null;
  const addressee = await findAddressee(database, row.channel);
  if (addressee === null) return null;
  const { person, stored } = addressee;
  const reach =
    person === null && visitor !== undefined
      ? reachOf(visitor, 'incidents:write')
      : await reachToAnswer(database, addressee);
  const alerts = reach === null ? [] : await loadToldAlerts(database, row, reach);
  if (alerts.length === 0) return null;
  const takesPost = POSTING.includes(stored.definition.type);
  const time = new LocalTime(clock(), stored.definition.timezone);
  return { person, alerts, takesPost, number: numberOf(secretBox, secret), time };
}

/** From 200 to 899, so that it is none of the values that form fillers try first, such as 123. */
function numberOf(box: SecretBox, secret: string): string {
  const hash = createHmac('sha256', box.deriveKey('acknowledge number')).update(secret).digest();
  return String(200 + (hash.readUInt32BE() % 700));
}

export function acknowledgeLink(deps: Deps, { alerts }: AckLink, actor: Actor): Promise<void> {
  const { database, settings, clock } = deps;
  return acknowledgeAll(database, alerts, { actor, atMs: clock() }, settings.publicUrl);
}
