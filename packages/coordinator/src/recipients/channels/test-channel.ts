/** Sends a test message to a channel. */
import { takesClicks, TEST_BUTTON } from '@trustmonitor/channels';
import { makeUuid7, type ChannelInput, type ChannelTest } from '@trustmonitor/protocol';
import { randomBytes, randomInt } from 'node:crypto';
import { writeClientTest, writeTest } from '../../messages/kinds/channel-test.ts';
import { selectRouting } from '../../messages/routing-table.ts';
import { inheritWording } from '../../messages/wording/inherit.ts';
import { receiverOf, sealChannel, unsealChannel } from './channels.ts';
import { insertQuestions } from './questions-table.ts';
import { insertReceipts } from './receipts-table.ts';
import { noteAlertMail } from './mail/turn.ts';
import { deliver } from './registry.ts';
import { selectOperator } from '../../platform/store/operator.ts';
import { vapidKeysOf } from './vapid.ts';
import { isByAdmin } from '../../platform/accounts/tokens-table.ts';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import { channelIdOf, selectChannel, type StoredChannel } from '../../platform/store/channels.ts';
import { insertDone, unsavedAddress, type StoredDelivery } from './deliveries-table.ts';
import type { Database } from '../../platform/store/database.ts';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import type { Clock } from '../../platform/runtime/clock.ts';

/** A user is waiting for the result, and the command line waits 30 s. */
const TEST_TIMEOUT_MS = 25_000;

interface Deps {
  readonly database: Database;
  readonly secretBox: SecretBox;
  readonly clock: Clock;
}

/** Sent once, bypassing the outbox: it neither queues nor is retried. */
async function deliverTest(
  { database, secretBox, clock }: Deps,
  stored: StoredChannel,
  actor: Actor,
  {
    name = stored.definition.name ?? channelIdOf(stored),
    asksForReply = false,
  }: { name?: string | undefined; asksForReply?: boolean } = {},
) {
  const channel = unsealChannel(inheritWording(stored, await selectRouting(database)), secretBox);
  const isForClient = stored.definition.only !== undefined;
  const fromName = isForClient ? (await selectOperator(database))?.name : undefined;
  const atMs = clock();
  const message = {
    id: makeUuid7(atMs, randomBytes(10)),
    createdAt: new Date(atMs),
    payload: isForClient ? writeClientTest(fromName, atMs) : writeTest(name, actor.name, atMs),
  };
  const isSms = channel.type === 'twilio' && channel.by !== 'call';
  // Shorter than the code of any alert, so the reply acknowledges none.
  const answers = { url: null, code: String(randomInt(10, 100)) };
  // Only a saved channel has a connection.
  const buttons = asksForReply && takesClicks(stored.definition) ? [TEST_BUTTON] : [];
  const signal = AbortSignal.timeout(TEST_TIMEOUT_MS);
  const sending = { signal, vapid: vapidKeysOf(secretBox), nowMs: atMs, stored, fromName };
  const delivery = await deliver(
    channel,
    { ...message, buttons, ...(asksForReply && isSms && { answers }) },
    sending,
  );
  // A failed test is not retried, so other mail need not make room for it.
  if (delivery.ok) await noteAlertMail(database, stored, delivery);
  const limit = signal.aborted ? '. Alerts wait longer than a test does' : '';
  const error = delivery.ok ? null : delivery.error + limit;
  return { message, delivery, error };
}

/**
 * Tests settings without saving them. A stored secret goes only where saving would let it go.
 * A delivered test counts among the channel's deliveries once it has these settings.
 */
export async function testSettings(
  deps: Deps,
  input: ChannelInput,
  actor: Actor,
): Promise<ChannelTest> {
  const { database, secretBox } = deps;
  const stored = await selectChannel(database, input.id);
  const unsaved = sealChannel(input, stored, secretBox, await isByAdmin(database, actor));
  const { message, delivery, error } = await deliverTest(deps, unsaved, actor);
  // A message with receipts is only queued by its service.
  if (delivery.ok && delivery.receipts === undefined) {
    const receiver = receiverOf(unsaved, secretBox);
    const isSaved = stored !== null && receiverOf(stored, secretBox) === receiver;
    const channel = isSaved ? input.id : unsavedAddress(input.id, receiver);
    await insertDone(database, { ...message, channel, error });
  }
  const detail = { delivered: error === null, saved: false };
  await insertAudit(database, { actor, action: 'channel.tested', subject: input.id, detail });
  return { error };
}

/** Tests a stored channel, and adds the outcome to its deliveries. */
export async function sendTest(
  deps: Deps,
  stored: StoredChannel,
  actor: Actor,
  name?: string,
): Promise<StoredDelivery> {
  const id = channelIdOf(stored);
  const { message, delivery, error } = await deliverTest(deps, stored, actor, {
    name,
    asksForReply: true,
  });
  return deps.database.transaction(async (tx) => {
    const done = await insertDone(tx, { ...message, channel: id, error });
    const detail = { delivered: delivery.ok };
    await insertAudit(tx, { actor, action: 'channel.tested', subject: id, detail });
    if (!delivery.ok || delivery.receipts === undefined) return done;
    await insertReceipts(tx, message.id, delivery.receipts);
    await insertQuestions(tx, message.id, delivery.questions ?? []);
    return { ...done, state: 'pending', endedAt: null };
  });
}
