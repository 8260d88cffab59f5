/** Two senders on one outbox, and one on an outbox in memory, against receivers that hang or refuse one message. */
import type { ServerResponse } from 'node:http';
import { pino } from 'pino';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, describe, expect, test } from 'vitest';
import { sealChannel } from '../../../src/recipients/channels/channels.ts';
import { selectFailingChannels } from '../../../src/recipients/channels/deliveries-table.ts';
import { listedChannels } from '../../../src/notifying/delivery/directory.ts';
import { MemoryOutbox } from '../../../src/notifying/delivery/memory-outbox.ts';
import { postgresOutbox } from '../../../src/notifying/delivery/postgres-outbox.ts';
import { storedDirectory } from '../../../src/notifying/delivery/stored-directory.ts';
import { enqueue, prepareMessage } from '../../../src/notifying/delivery/enqueue.ts';
import { OutboxSender } from '../../../src/notifying/delivery/outbox-sender.ts';
import { dropSuperseded } from '../../../src/notifying/delivery/turns.ts';
import { failingMessages, recoveredMessages } from '../../../src/messages/kinds/notice.ts';
import { buildStory, type Message } from '../../../src/messages/story.ts';
import { SecretBox } from '../../../src/platform/runtime/secret-box.ts';
import { upsertChannel } from '../../../src/platform/store/channels.ts';
import { testStore } from '../../support/database.ts';
import { GROUP } from '../../support/messages.ts';
import { hang, startReceiver, status, type Reaction } from '../../support/receiver.ts';
import { storedAlerts } from '../../../src/notifying/routing/stored-alerts.ts';

const store = await testStore();
const { database } = store;
const receiver = await startReceiver();
const apiUrl = 'https://tm.test';
const common = { secretBox: new SecretBox(Buffer.alloc(32, 7)), log: pino({ enabled: false }) };
const senders = [database, await store.open()].map(
  (own) =>
    new OutboxSender({
      ...common,
      store: postgresOutbox(own),
      clock: Date.now,
      apiUrl,
      directory: storedDirectory({ database: own, stored: storedAlerts(own) }),
    }),
);
for (const sender of senders) sender.start();
afterAll(async () => {
  await Promise.all(senders.map((sender) => sender.stop()));
  await receiver.close();
});

const about = (subjects: string[]) =>
  subjects.map(
    (subject) => ({ topic: 'region.lost', subject, detail: 'lost', sinceMs: 0 }) as const,
  );
const down = (...subjects: string[]) => failingMessages(about(subjects), 0, apiUrl)[0]!;
const up = (...subjects: string[]) => recoveredMessages(about(subjects), 0, apiUrl)[0]!;

const sealHook = (id: string) =>
  sealChannel(
    { id, type: 'webhook', url: new URL(`/${id}`, receiver.url).href },
    null,
    common.secretBox,
    true,
  );

const listGot = (channel: string) =>
  receiver
    .of(`/${channel}`)
    .map(({ body }) => `${String(body['type']).slice(11)} ${String(body['subjects'])}`);

const got = (channel: string, count: number) =>
  until(`${count} requests to ${channel}`, () => listGot(channel).length >= count || null);

const rowWith = (channel: string, condition: string) =>
  until(`${channel}: ${condition}`, async () => {
    const sql = `select from outbox where channel = $1 and ${condition}`;
    return (await database.query(sql, [channel])).rowCount! > 0 || null;
  });

/** A new channel. Its messages look old, so that no test waits for them to become so. */
async function addChannel(id: string, ...reactions: Reaction[]) {
  receiver.react(`/${id}`, ...reactions);
  await upsertChannel(database, sealHook(id), id);
  return async (message: Message) => {
    await database.transaction(async (tx) => {
      await enqueue(tx, [id], message);
      await tx.query(
        `update outbox set created_at = now() - interval '1 minute' where channel = $1 and attempts = 0`,
        [id],
      );
    });
    for (const sender of senders) sender.wake();
  };
}

describe.concurrent('the outbox', () => {
  test('keeps a slow message claimed, says what it waits for, and counts its channel as failing', async () => {
    const held: ServerResponse[] = [];
    const send = await addChannel('person-slow', (response) => void held.push(response));
    await send(down('eu'));
    await send(up('eu'));
    await rowWith('person-slow', `last_error like 'still waiting for the response of 127.0.0.1:%'`);
    expect(await selectFailingChannels(database)).toContain('person-slow');
    held[0]!.end();
    await got('person-slow', 2);
    expect(listGot('person-slow')).toEqual(['failing eu', 'recovered eu']);
  });

  test('lets a recovery pass the message that is refused, and then drops that', async () => {
    const send = await addChannel('picky');
    receiver.always('/picky', (response, socket) =>
      status(listGot('picky').at(-1) === 'failing eu' ? 400 : 204)(response, socket),
    );
    await restAfterFailures('picky', down('eu'));
    await send(up('eu'));
    await rowWith('picky', `error_code = 'superseded' and given_up_at is not null`);
    expect(listGot('picky')).toEqual(['failing eu', 'recovered eu']);
  });

  test('keeps the order for a receiver that is back, without waiting for the backoff', async () => {
    const send = await addChannel('back');
    await restAfterFailures('back', down('eu'));
    await send(up('eu'));
    await got('back', 2);
    expect(listGot('back')).toEqual(['failing eu', 'recovered eu']);
  });

  test('sends no copy of what was not confirmed, but its recovery', async () => {
    const held: ServerResponse[] = [];
    const send = await addChannel('mute', (response) => void held.push(response));
    await send(down('eu'));
    await rowWith('mute', `last_error like 'still waiting%'`);
    held[0]!.destroy();
    await rowWith('mute', `unconfirmed = 1 and next_attempt_at > now() + interval '1 minute'`);
    await send(up('eu'));
    await rowWith('mute', `error_code = 'superseded'`);
    expect(listGot('mute')).toEqual(['failing eu', 'recovered eu']);
  });

  test('sends another subject beside a message that hangs', async () => {
    const send = await addChannel('hung', hang);
    await send(down('eu'));
    await got('hung', 1);
    await send(down('us'));
    await rowWith('hung', 'delivered_at is not null');
    expect(listGot('hung')).toEqual(['failing eu', 'failing us']);
  });

  test('keeps these rules in memory', async ({ onTestFinished }) => {
    let nowMs = 0;
    const clock = () => nowMs;
    const [memory, directory] = [
      new MemoryOutbox(clock),
      listedChannels(() => [sealHook('direct')]),
    ];
    const sender = new OutboxSender({ ...common, store: memory, directory, clock, apiUrl });
    onTestFinished(() => sender.stop());
    receiver.react('/direct', hang, status(400));
    await memory.add(
      [down('ap'), down('eu'), up('eu')].map((one) => prepareMessage(['direct'], one)),
    );
    const first = sender.sendDue();
    await got('direct', 1);
    nowMs += 15_000;
    await first;
    await until('the recovery', () => sender.sendDue().then(() => listGot('direct').length >= 3));
    await until('the end of the refused one', async () => {
      await sender.sendDue();
      return memory.listWaiting().length === 1;
    });
    expect(listGot('direct')).toEqual(['failing ap', 'failing eu', 'recovered eu']);
  });
});

/** A message that has failed often, and whose next retry is an hour away. */
async function restAfterFailures(channel: string, message: Message): Promise<void> {
  await database.transaction(async (tx) => {
    await enqueue(tx, [channel], message);
    await tx.query(
      `update outbox set attempts = 9, phase = 'backoff', created_at = now() - interval '1 hour',
                       next_attempt_at = now() + interval '1 hour' where channel = $1`,
      [channel],
    );
  });
}

test('a message about several things loses only those that are superseded', () => {
  const [first = '', ...others] = buildStory(GROUP).keys;
  expect(buildStory(dropSuperseded(GROUP, new Set([first]))!).keys).toEqual(others);
  expect(dropSuperseded(GROUP, new Set([first, ...others]))).toBeNull();
  expect(dropSuperseded(down('eu', 'us'), new Set(['region.lost/eu']))).toMatchObject({
    subjects: ['us'],
    summary:
      'No agent is connected in eu, us, so these regions have no vote. For eu, this is out of date',
  });
});
