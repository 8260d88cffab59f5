/**
 * The turn of one mail at its login, which is the same for queued mail and for mail that a person waits for.
 *
 * Turns are reserved in the database, so that all coordinators keep one pace and one budget. Alerts take no turn and
 * need no database: they are counted afterwards, and so keep other mail back.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Delivery, LimitPeriod } from '@trustmonitor/channels';
import { cleanText } from '@trustmonitor/protocol';
import { errorText } from '../../../platform/runtime/errors.ts';
import type { SecretBox } from '../../../platform/runtime/secret-box.ts';
import { digestOfState } from '../../../platform/runtime/state-digest.ts';
import { selectMailChannels, type StoredChannel } from '../../../platform/store/channels.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { polled } from '../../../platform/store/has-rows.ts';
import { selectOperator } from '../../../platform/store/operator.ts';
import { backOffSeconds } from '../delivery-backoff.ts';
import { NotConfirmed, NotSent, nameSender, sendMailThrough, type Mail } from '../send-mail.ts';
import { findBudget, findIntervalMs, findUsedUp, type Priority } from './budget.ts';
import {
  chargeLogin,
  countBeforeRefusal,
  deletePause,
  reserveTurn,
  upsertLearnedLimit,
  upsertPause,
} from './login-table.ts';
import { isEmail, learnLimit, type Login } from './login.ts';
import { readLogin } from './read-login.ts';

/** A mail whose turn is further ahead waits outside, where it can still get fresher news. */
const MAX_WAIT_MS = 12_000;
/** After a "later", a share of the time that the server has refused, so that little of its rate is lost. */
const LATER = { leastMs: 1_000, share: 0.05 };
const MAX_PAUSE_MS = 600_000;
/** Servers count by the minute, so a refused alert finds room within this time. */
const ALERT_PAUSE_MS = 60_000;
const MAX_ERROR = 400;

export interface MailDeps {
  readonly database: Queryable;
  readonly secretBox: SecretBox;
}

interface Sender {
  readonly stored: StoredChannel;
  readonly login: Login;
}

/** The mail was not tried, and has to wait. */
export class NoTurn extends NotSent {
  constructor(message: string) {
    super(message, 'later');
  }
}

export const showError = (cause: unknown): string =>
  cleanText(errorText(cause).slice(0, MAX_ERROR));

/** `channel` is an id, or settings that the caller has read. Null if it is no email channel. */
export async function findSender(
  db: Queryable,
  channel: string | StoredChannel,
): Promise<Sender | null> {
  const all = await selectMailChannels(db);
  const stored =
    typeof channel === 'string' ? all.find(({ definition }) => definition.id === channel) : channel;
  if (stored === undefined || !isEmail(stored.definition)) return null;
  const definitions = all.map(({ definition }) => definition);
  return { stored, login: await readLogin(polled(db), stored.definition, definitions) };
}

/** Records that mail waits for a channel that is gone, and returns the reason. */
export async function noteMissingChannel(db: Queryable, id: string): Promise<NoTurn> {
  const error = `there is no email channel ${id}`;
  await upsertPause(db, id, { settings: '', error, forMs: 0 });
  return new NoTurn(error);
}

/**
 * Waits for a turn, and then sends what `write` returns, which is null if nothing is owed any more. Throws `NotSent`,
 * `NotConfirmed`, or the error of `write`.
 */
export async function sendInTurn(
  { database, secretBox }: MailDeps,
  channel: string | StoredChannel,
  { priority, signal }: { readonly priority: Priority; readonly signal?: AbortSignal | undefined },
  write: () => Promise<Mail | null> | Mail,
): Promise<boolean> {
  const sender = await findSender(database, channel);
  if (sender === null)
    throw await noteMissingChannel(
      database,
      typeof channel === 'string' ? channel : channel.definition.id,
    );
  const { stored, login } = sender;
  const turn = await reserve(database, sender, priority);
  let isCounted = false;
  let limit: LimitPeriod | null = null;
  try {
    if (turn.waitMs > 0) await sleep(turn.waitMs, undefined, { signal });
    const mail = await write();
    if (mail === null) return false;
    const letter = nameSender(mail.letter, await selectOperator(database));
    await sendMailThrough(stored, secretBox, { ...mail, letter }, signal);
    isCounted = true;
    return true;
  } catch (error) {
    isCounted = error instanceof NotConfirmed;
    if (error instanceof NotSent) ({ limit } = error);
    if (error instanceof NotSent && error.isOfServer && signal?.aborted !== true)
      await pause(database, sender, error, turn);
    throw error;
  } finally {
    // A failure here must not hide what became of the mail.
    if (!isCounted)
      await chargeLogin(database, login.key, { recipients: -1, others: -1 })
        .then(() => rememberLimit(database, login, limit))
        .catch(() => undefined);
    else if (turn.failures > 0)
      await deletePause(database, stored.definition.id).catch(() => undefined);
  }
}

/** `period` is that of the limit for which the server has refused a mail; null after any other failure. */
async function rememberLimit(
  db: Queryable,
  login: Login,
  period: LimitPeriod | null,
): Promise<void> {
  if (period === null) return;
  const sent = await countBeforeRefusal(db, login.key, period);
  const learned = sent === null ? null : learnLimit(login, period, sent);
  if (learned !== null) await upsertLearnedLimit(db, login.key, learned);
}

const digestSettings = ({ definition, sealedSecrets }: StoredChannel): string =>
  digestOfState({ definition, sealedSecrets });

/** Throws `NoTurn`. */
async function reserve(db: Queryable, { stored, login }: Sender, priority: Priority) {
  const channel = stored.definition.id;
  const { waitMs, error, failures, failingMs, ...used } = await reserveTurn(db, {
    login: login.key,
    channel,
    // An admin who has just repaired the server does not wait for the pause to end.
    settings: priority === 'account' ? null : digestSettings(stored),
    intervalMs: findIntervalMs(login),
    budget: findBudget(login, priority),
    // Nothing would retry a sign-in link, so it outwaits a storm of alerts.
    maxWaitMs: MAX_WAIT_MS + (priority === 'account' ? ALERT_PAUSE_MS : 0),
  });
  if (waitMs !== null) return { waitMs, failures, failingMs };
  if (error !== null) throw new NoTurn(`mail through ${channel} is paused, because ${error}`);
  const usedUp = findUsedUp(login, priority, used);
  throw new NoTurn(
    usedUp === null
      ? `the login of ${channel} is at its limit of mails a minute: try again shortly`
      : `the login of ${channel} has sent its ${usedUp.limit}. ${usedUp.advice}`,
  );
}

/** A limit pauses the login. Any other fault pauses only the channel, whose password or sender may be the cause. */
async function pause(
  db: Queryable,
  { stored, login }: Sender,
  refusal: NotSent,
  { failures, failingMs }: { readonly failures: number; readonly failingMs: number },
): Promise<void> {
  const isLater = refusal.fault === 'later';
  const pauseMs = Math.min(
    MAX_PAUSE_MS,
    isLater
      ? Math.max(LATER.leastMs, failingMs * LATER.share)
      : 1_000 * backOffSeconds(failures + 1, 'slowly'),
  );
  if (isLater) await chargeLogin(db, login.key, { pauseMs });
  await upsertPause(db, stored.definition.id, {
    settings: digestSettings(stored),
    error: showError(refusal),
    forMs: isLater ? 0 : pauseMs,
  });
}

/** Counts an attempt at an alert or a test against its login, if it was a mail. */
export async function noteAlertMail(
  database: Queryable,
  stored: StoredChannel,
  delivery: Delivery,
): Promise<void> {
  const { definition } = stored;
  if (!isEmail(definition)) return;
  const isRefused =
    !delivery.ok && delivery.retry !== 'unconfirmed' && delivery.refusedFor === undefined;
  const login = (await findSender(database, stored))?.login;
  if (login === undefined) return;
  const recipients = [definition.to, definition.cc ?? [], definition.bcc ?? []].flat().length;
  if (!isRefused)
    await chargeLogin(database, login.key, { recipients, delayMs: findIntervalMs(login) });
  else if (delivery.retry === 'soon')
    await chargeLogin(database, login.key, { pauseMs: ALERT_PAUSE_MS });
  if (!delivery.ok) await rememberLimit(database, login, delivery.limit ?? null);
}
