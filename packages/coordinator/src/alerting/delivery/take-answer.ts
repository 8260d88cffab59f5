/** Acknowledges or escalates the alerts of a message, for a recipient who answered through its channel. */
import type { Act } from '@trustmonitor/channels';
import type { Actor } from '../../platform/store/audit.ts';
import { channelIdOf } from '../../platform/store/channels.ts';
import type { Database } from '../../platform/store/database.ts';
import type { OutboxRow } from '../channels/outbox-table.ts';
import { acknowledgeLink, type AlertsInMemory } from './ack-link.ts';
import { reachToAnswer, type Addressee } from './addressee.ts';
import { isWaiting, loadToldAlerts, type ToldAlert } from './told-alerts.ts';

/** Enough warnings to page the next step now. Each takes a turn of the router, and the rest follow in their time. */
const MAX_ESCALATED = 20;

/** `escalateAlert`, which is handed in because the router depends on this folder. */
export type Escalate = (
  database: Database,
  request: Pick<ToldAlert, 'kind' | 'id'> & {
    actor: Actor;
    atMs: number;
    channel: string;
    peers?: readonly string[];
  },
) => Promise<{ readonly outcome: string }>;

export interface AnswerDeps {
  readonly database: Database;
  readonly clock: () => number;
  readonly apiUrl: string;
  readonly escalate: Escalate;
  readonly alertsInMemory?: AlertsInMemory | null;
}

interface GivenAnswer {
  readonly act: Act;
  readonly row: OutboxRow;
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
}

/** A repeat of an answer changes nothing. */
export async function takeAnswer(deps: AnswerDeps, answer: GivenAnswer): Promise<Outcome> {
  const { database, clock, apiUrl, escalate, alertsInMemory = null } = deps;
  const stores = { database, alertsInMemory, clock, settings: { publicUrl: apiUrl } };
  const { row, addressee } = answer;
  const reach = await reachToAnswer(database, addressee);
  const alerts = reach === null ? [] : await loadToldAlerts(database, row, reach);
  return applyAnswer(alerts, answer, {
    acknowledge: (some, actor) =>
      acknowledgeLink(stores, { alerts: some, isFromMemory: false }, actor),
    escalate: (request) => escalate(database, { ...request, atMs: clock(), channel: row.channel }),
  });
}

/** The same without the database. */
export const takeAnswerInMemory = (
  memory: AlertsInMemory,
  alerts: readonly ToldAlert[],
  answer: Omit<GivenAnswer, 'row'>,
): Promise<Outcome> =>
  applyAnswer(alerts, answer, { acknowledge: (some, actor) => memory.acknowledge(some, actor) });

interface Acts {
  readonly acknowledge: (alerts: readonly ToldAlert[], actor: Actor) => Promise<void> | void;
  readonly escalate?: (
    request: Omit<Parameters<Escalate>[1], 'atMs' | 'channel'>,
  ) => ReturnType<Escalate>;
}

async function applyAnswer(
  alerts: readonly ToldAlert[],
  answer: Omit<GivenAnswer, 'row'>,
  { acknowledge, escalate }: Acts,
): Promise<Outcome> {
  const { act, origin } = answer;
  if (alerts.length === 0)
    return { words: 'Nothing was changed: you may no longer respond to this alert.' };
  const open = alerts.filter(({ isResolved }) => !isResolved);
  if (open.length === 0) return { words: 'It is already resolved.' };
  const actor = { ...origin, name: nameResponder(answer) };
  const waiting = open.filter(isWaiting);
  const other = open.find(({ acknowledgedBy: by }) => by !== null && by !== actor.name);
  if (waiting.length === 0 && other !== undefined) {
    return { words: `It is already acknowledged by ${other.acknowledgerName}.` };
  }
  if (act === 'acknowledge') {
    await acknowledge(waiting, actor);
    return {
      words: open.length === 1 ? 'Acknowledged.' : `Acknowledged ${open.length} alerts.`,
      isAcknowledged: true,
    };
  }
  if (escalate === undefined)
    return { words: 'Not escalated: the database is unavailable.', isStillAsked: true };
  const theirs = open.filter(({ acknowledgedBy: by }) => by === null || by === actor.name);
  let isEscalated = false;
  const [incident, ...others] = theirs.filter(({ kind }) => kind === 'incident');
  const warnings = theirs.filter(({ kind }) => kind !== 'incident').slice(0, MAX_ESCALATED);
  for (const { kind, id } of [incident ?? [], warnings].flat()) {
    const peers = kind === 'incident' ? others.map((one) => one.id) : [];
    const { outcome } = await escalate({ kind, id, peers, actor });
    isEscalated ||= outcome === 'escalated' || outcome === 'already_escalated';
  }
  if (isEscalated) return { words: 'Escalated.' };
  return { words: 'Not escalated: there is no further step.', isStillAsked: true };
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
