/** Acknowledges or escalates the alerts of a message, for a recipient who answered through its channel. */
import type { Act } from '@trustmonitor/channels';
import type { Actor } from '../../platform/store/audit.ts';
import { listSome } from '../../platform/runtime/text.ts';
import { channelIdOf } from '../../platform/store/channels.ts';
import {
  findPresentOutages,
  isOpen,
  isWaiting,
  type Alert,
  type AlertStore,
} from '../alerts/alert.ts';
import { escalate } from '../alerts/verbs.ts';
import { nameAcknowledger } from '../../messages/story-facts.ts';
import { acknowledgeMessage } from './ack-link.ts';
import type { Addressee } from './addressee.ts';

interface GivenAnswer {
  readonly act: Act;
  readonly atMs: number;
  readonly addressee: Addressee;
  /** A phone number, or the service's name. */
  readonly recipient: string;
  readonly origin: Omit<Actor, 'name'>;
}

interface Outcome {
  /** Tells the recipient what happened. */
  readonly words: string;
  /** Nobody else has taken the alert, or was paged for it. */
  readonly isStillAsked?: true;
  readonly isAcknowledged?: true;
  /** The step after this channel's had been paged before. */
  readonly isRepeat?: true;
}

/** A repeat of an answer changes nothing. */
export async function takeAnswer(
  store: AlertStore,
  alerts: readonly Alert[],
  answer: GivenAnswer,
): Promise<Outcome> {
  const { act, atMs, origin, addressee } = answer;
  if (alerts.length === 0)
    return { words: 'Nothing was changed: you may no longer respond to this alert.' };
  const open = alerts.filter(isOpen);
  if (open.length === 0) return { words: await describeEnd(store, alerts) };
  const actor = { ...origin, name: nameResponder(answer) };
  const channel = channelIdOf(addressee.stored);
  const other = open.find(({ ack }) => ack !== null && ack.by !== actor.name)?.ack;
  if (act === 'acknowledge' && other && !open.some(isWaiting))
    return { words: `It is already acknowledged by ${nameAcknowledger(other)}.` };
  if (act === 'acknowledge') {
    await acknowledgeMessage(store, open, { actor, atMs }, channel);
    return {
      words: open.length === 1 ? 'Acknowledged.' : `Acknowledged ${open.length} alerts.`,
      isAcknowledged: true,
    };
  }
  // A message can also hold alerts that others have taken, and then the answer is not meant for those.
  const theirs = open.filter(({ ack }) => ack === null || ack.by === actor.name);
  const { outcome } = await escalate(store, theirs.length > 0 ? theirs : open, {
    actor,
    atMs,
    channel,
  });
  if (outcome === 'escalated') return { words: 'Escalated.' };
  if (outcome === 'already_escalated') return { words: 'Escalated.', isRepeat: true };
  return { words: 'Not escalated: there is no further step.', isStillAsked: true };
}

/** "Resolved" alone would be an all-clear for a monitor that has failed again. */
async function describeEnd(store: AlertStore, ended: readonly Alert[]): Promise<string> {
  const present = await findPresentOutages(store, ended);
  if (present.length === 0)
    return 'It is already resolved. If it fails again, you may be paged again.';
  const names = present.map(({ facts }) => facts.monitor?.name ?? facts.monitor?.id ?? '');
  return `That outage is over, but ${listSome(names)} ${names.length === 1 ? 'is' : 'are'} down again. Nothing was changed: answer the newest message.`;
}

/** Everybody who reads the incident sees it, so a shared channel's number is cut to its end. */
export function nameResponder({
  addressee: { person, stored },
  recipient,
}: Pick<GivenAnswer, 'addressee' | 'recipient'>): string {
  if (person !== null) return person.token.name;
  const who = recipient.startsWith('+') ? `phone ending in ${recipient.slice(-3)}` : recipient;
  return `${channelIdOf(stored)} (${who})`;
}
