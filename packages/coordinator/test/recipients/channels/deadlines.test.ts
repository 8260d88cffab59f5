/** How long each stage of a delivery may take, and what its timeout means. The timers are faked, the sockets real. */
import type { Wait } from '@trustmonitor/channels';
import type { OpenedChannel } from '@trustmonitor/protocol';
import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { sendToEach } from '../../../../channels/src/each-recipient.ts';
import { deliver } from '../../../src/recipients/channels/registry.ts';
import { VAPID } from '../../support/deliver.ts';
import { messageOf, TEST } from '../../support/messages.ts';
import { hang, startReceiver } from '../../support/receiver.ts';

afterEach(() => void vi.useRealTimers());

/** A mail server that keeps back its reply to the `stall`: a command, `greeting`, or the final dot. */
async function startStalling(stall: string) {
  const sockets: Socket[] = [];
  const held: (() => void)[] = [];
  const server = createServer((socket) => {
    sockets.push(socket.on('error', () => undefined));
    const reply = (to: string, text: string) => {
      const write = () => void socket.write(`${text}\r\n`);
      if (to === stall) held.push(write);
      else write();
      server.emit('stalled');
    };
    let isContent = false;
    createInterface(socket)
      .on('error', () => undefined)
      .on('line', (line) => {
        if (isContent && line !== '.') return;
        isContent = line === 'DATA';
        reply(line.slice(0, 4), isContent ? '354 go on' : '250 ok');
      });
    reply('greeting', '220 mail.test');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  const { port } = server.address() as AddressInfo;
  const addresses = { from: 'a@example.com', to: ['b@example.com'] };
  const channel = { id: 'm', type: 'email', host: '127.0.0.1', port, security: 'none' } as const;
  const stalled = async (count = 1) => {
    while (held.length < count) await once(server, 'stalled');
  };
  return { channel: { ...channel, ...addresses }, sockets, held, stalled };
}

/** Resolves once the attempt waits for `stage`. */
async function startSending(channel: OpenedChannel, stage: string) {
  if (!vi.isFakeTimers())
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  const reached = new EventTarget();
  const isReached = once(reached, 'stage');
  const onWait = ({ what }: Wait) => {
    if (what.startsWith(stage)) reached.dispatchEvent(new Event('stage'));
  };
  const { signal } = new AbortController();
  const delivery = deliver(channel, messageOf(TEST), { signal, onWait, vapid: VAPID });
  await isReached;
  return { delivery };
}

const STAGES = [
  ['greeting', 'the greeting', 300, 'soon'],
  ['RCPT', 'the reply to RCPT TO', 300, 'soon'],
  ['DATA', 'the reply to DATA', 120, 'soon'],
  ['.', 'the confirmation', 600, 'unconfirmed'],
] as const;

test.each(STAGES)('a server may stall at %s: %s has %i s', async (stall, stage, seconds, retry) => {
  const { channel, held, stalled } = await startStalling(stall);
  const patient = await startSending(channel, stage);
  await stalled();
  vi.advanceTimersByTime(seconds * 1_000 - 1);
  held[0]!();
  expect(await patient.delivery).toEqual({ ok: true });

  // Another name in the greeting needs another connection.
  const { delivery } = await startSending({ ...channel, clientName: 'other.test' }, stage);
  vi.advanceTimersByTime(seconds * 1_000);
  const error = expect.stringContaining(`waited ${seconds} s for ${stage}`) as string;
  expect(await delivery).toMatchObject({ retry, error });
});

test('a mail is not confirmed if the connection ends after the final dot', async () => {
  const { channel, sockets, stalled } = await startStalling('.');
  const { delivery } = await startSending(channel, 'the confirmation');
  await stalled();
  sockets[0]!.destroy();
  expect(await delivery).toMatchObject({ retry: 'unconfirmed' });
});

test('mails that hang do not keep the next alert from a connection', async () => {
  const { channel, held, stalled } = await startStalling('.');
  const all = [
    await startSending(channel, 'the confirmation'),
    await startSending(channel, 'the confirmation'),
    await startSending(channel, 'other mail'),
  ];
  vi.advanceTimersByTime(5_000);
  await stalled(3);
  for (const confirm of held) confirm();
  for (const { delivery } of all) expect(await delivery).toEqual({ ok: true });
});

test.each([
  ['webhook', 'unconfirmed'],
  // It drops duplicates.
  ['alertmanager', 'soon'],
] as const)('a %s that never responds is retried: %s', async (type, retry) => {
  const receiver = await startReceiver();
  onTestFinished(() => receiver.close());
  for (const path of ['/hook', '/hook/api/v2/alerts']) receiver.always(path, hang);
  const { delivery } = await startSending({ id: 'h', type, url: receiver.url }, 'the response');
  vi.advanceTimersByTime(60_000);
  const error = expect.stringMatching(
    /^sent, but not confirmed: .* 60 s for the response/,
  ) as string;
  expect(await delivery).toMatchObject({ retry, error });
});

test('a recipient who may have the message gets no copy with the retries for another', async () => {
  const names = [{ name: 'unconfirmed' }, { name: 'soon' }] as const;
  const delivery = await sendToEach(names, undefined, ({ name: retry }) =>
    Promise.resolve({ ok: false, retry, retryAfterSeconds: null, error: 'no' }),
  );
  expect(delivery).toMatchObject({ retry: 'soon', refusedFor: ['soon'] });
});
