/**
 * The link that acknowledges the alerts of one message in the name of the person who got it. It ends
 * with that person's access, with the channel that carried it, and after two weeks.
 */
import { createHmac } from 'node:crypto';
import { DAY_MS, type ChannelType } from '@trustmonitor/protocol';
import type { Message, AlertMessage } from '../messages/story.ts';
import { isFlapping } from '../messages/kinds/flapping.ts';
import { isIncident } from '../messages/kinds/incident.ts';
import { isWarning, type WarningMessage } from '../messages/kinds/warning.ts';
import { ACK_PURPOSE, alertsFor } from './personal-message.ts';
import { isAcknowledgeable } from '../messages/message.ts';
import { selectOutboxRow } from '../channels/outbox-table.ts';
import { selectAcks } from '../../platform/store/incident-notes-table.ts';
import { acknowledge } from '../incidents/notes.ts';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import type { Actor } from '../../platform/store/audit.ts';
import type { Database } from '../../platform/store/database.ts';
import { selectIncident } from '../../platform/store/incidents.ts';
import { acknowledgeWarnings } from '../warnings/acknowledge.ts';
import { selectWarningPage } from '../warnings/warnings-table.ts';
import { findPersonalChannel, type Person } from '../on-call/people.ts';
import { claimedId, isSigned } from '../../platform/runtime/signed-id.ts';
import { LINK_DAYS } from '../../platform/retention-periods.ts';

const VALID_MS = LINK_DAYS * DAY_MS;
/** These post to the link itself, from a button or a program. */
const POSTING: readonly ChannelType[] = ['ntfy', 'webpush', 'webhook'];

interface Deps {
  readonly database: Database;
  readonly secretBox: SecretBox;
  readonly clock: () => number;
  readonly settings: { readonly publicUrl: string };
}

export interface LinkedAlert {
  readonly message: AlertMessage;
  readonly url: string;
  readonly isResolved: boolean;
  readonly acknowledgedBy: string | null;
}

export interface AckLink {
  readonly person: Person;
  readonly alerts: readonly LinkedAlert[];
  /** Whether a bare POST acknowledges. Never for a link that was sent as text. */
  readonly takesPost: boolean;
  /** Three digits that the page shows, and that a person types in a browser that is not known. */
  readonly number: string;
}

export const isWaiting = (alert: LinkedAlert): boolean =>
  !alert.isResolved && alert.acknowledgedBy === null;

/** Changes nothing. Null if the link is not valid. */
export async function openLink({ database, secretBox, clock }: Deps, secret: string) {
  if (!isSigned(secretBox, ACK_PURPOSE, secret)) return null;
  const row = await selectOutboxRow(database, claimedId(secret) ?? '');
  if (row === null || clock() - row.createdAt.getTime() > VALID_MS) return null;
  const found = await findPersonalChannel(database, row.channel);
  if (found === null) return null;
  const { person, stored } = found;
  const theirs = await alertsFor(database, row.payload as Message, person, 'incidents:write');
  const alerts: LinkedAlert[] = [];
  const asking = theirs.filter(isAcknowledgeable);
  for (const one of asking) alerts.push(...(await linkIncident(database, one)));
  alerts.push(...(await linkWarnings(database, asking.filter(isWarning))));
  if (alerts.length === 0) return null;
  const takesPost = POSTING.includes(stored.definition.type);
  return { person, alerts, takesPost, number: numberOf(secretBox, secret) } satisfies AckLink;
}

/** From 200 to 899, so that it is none of the values that form fillers try first, such as 123. */
function numberOf(box: SecretBox, secret: string): string {
  const hash = createHmac('sha256', box.deriveKey('acknowledge number')).update(secret).digest();
  return String(200 + (hash.readUInt32BE() % 700));
}

async function linkWarnings(db: Database, messages: WarningMessage[]): Promise<LinkedAlert[]> {
  const id = messages.map(({ warning }) => warning);
  const stored = new Map(
    (await selectWarningPage(db, { id }, id.length)).map((one) => [one.id, one]),
  );
  return messages.flatMap((message) => {
    const warning = stored.get(message.warning);
    if (warning === undefined) return [];
    return {
      message,
      url: message.links.warning,
      isResolved: warning.resolvedAt !== null,
      acknowledgedBy: warning.acknowledged?.by ?? null,
    };
  });
}

async function linkIncident(db: Database, message: AlertMessage): Promise<LinkedAlert[]> {
  if (!isIncident(message) && !isFlapping(message)) return [];
  const id = isIncident(message) ? message.incident : message.openIncident;
  const incident = id === undefined ? null : await selectIncident(db, id);
  if (incident === null) return [];
  const ack = (await selectAcks(db, [incident.id])).get(incident.id);
  const acknowledgedBy = ack?.actor ?? null;
  const isResolved = incident.resolvedAtMs !== null;
  return [{ message, url: message.links.incident, isResolved, acknowledgedBy }];
}

export async function acknowledgeLink(deps: Deps, { alerts }: AckLink, actor: Actor) {
  const { database, settings, clock } = deps;
  const ack = { note: null, actor, atMs: clock() };
  const waiting = alerts.filter(isWaiting).map(({ message }) => message);
  const ids = waiting.filter(isWarning).map(({ warning }) => warning);
  if (ids.length > 0) await acknowledgeWarnings(database, { ...ack, ids }, settings.publicUrl);
  for (const message of waiting) {
    if (isIncident(message)) {
      await acknowledge(database, { ...ack, id: message.incident }, settings.publicUrl);
    } else if (isFlapping(message) && message.openIncident !== undefined) {
      await acknowledge(database, { ...ack, id: message.openIncident }, settings.publicUrl);
    }
  }
}
