/** A screenshot goes with the alert, in the form that each service documents. */
import { createServer } from 'node:http';
import { buffer } from 'node:stream/consumers';
import type { OpenedChannel } from '@trustmonitor/protocol';
import { listen } from '@trustmonitor/testkit/targets';
import { expect, onTestFinished, test } from 'vitest';
import { deliver } from '../../support/deliver.ts';
import { incidentMessage, messageOf } from '../../support/messages.ts';

const picture = Buffer.from([0xff, 0xd8, 0x0d, 0x0a, 0x2d, 0x2d, 0x00, 0xff, 0xd9]);

/** Returns the requests that the service got. It refuses those whose path has `refused`. */
async function send(channelAt: (url: string) => object, refused = '\0'): Promise<Request[]> {
  const requests: Request[] = [];
  const server = createServer((request, response) => {
    const { url = '', method = '', headers } = request;
    void buffer(request).then((body) => {
      const init = { method, body, headers: { 'content-type': headers['content-type'] ?? '' } };
      requests.push(new Request(`http://service${url}`, init));
      response.writeHead(url.includes(refused) ? 400 : 200).end('{"content_uri":"mxc://a/b"}');
    });
  });
  const service = await listen(server);
  onTestFinished(() => service.close());
  const channel = { id: 'a', ...channelAt(`http://127.0.0.1:${service.port}`) } as OpenedChannel;
  const message = { ...messageOf(incidentMessage({})), picture };
  expect(await deliver(channel, message, AbortSignal.timeout(30_000))).toEqual({ ok: true });
  return requests;
}

const bytesOf = async (content: unknown) => Buffer.from(await (content as Blob).arrayBuffer());
// eslint-disable-next-line typescript/no-deprecated -- an independent parser, for small bodies
const formOf = (request: Request | undefined) => request!.formData();

test('Discord, Apprise and Pushover get it in the message’s form', async () => {
  const discord = await formOf((await send((url) => ({ type: 'discord', url })))[0]);
  expect(await bytesOf(discord.get('files[0]'))).toEqual(picture);
  expect(discord.get('payload_json')).toContain('attachment://screenshot.jpg');
  const apprise = await formOf((await send((url) => ({ type: 'apprise', url, key: 'k' })))[0]);
  expect([await bytesOf(apprise.get('attach')), apprise.get('type')]).toEqual([picture, 'failure']);
  const [pushover] = await send((apiUrl) => ({ type: 'pushover', apiUrl, token: 't', user: 'u' }));
  expect((await formOf(pushover)).get('attachment_base64')).toBe(picture.toString('base64'));
});

test('ntfy gets it as the body, and the alert in the query', async () => {
  const [request] = await send((url) => ({ type: 'ntfy', url, topic: 'ops' }));
  expect(request?.url).toMatch(/\/ops\?title=.+&message=.+&priority=5&.*filename=screenshot\.jpg/);
  expect(await bytesOf(request)).toEqual(picture);
});

test('Telegram and Matrix get it after the alert, which counts even if it is refused', async () => {
  const telegram = (apiUrl: string) => ({ type: 'telegram', apiUrl, botToken: '1:a', chatId: '7' });
  const photo = await formOf((await send(telegram, 'sendPhoto'))[1]);
  expect([await bytesOf(photo.get('photo')), photo.get('chat_id')]).toEqual([picture, '7']);
  const matrix = (url: string) => ({ type: 'matrix', url, roomId: '!r:a', accessToken: 't' });
  const [, upload, image] = await send(matrix);
  expect(await bytesOf(upload)).toEqual(picture);
  expect(await image?.json()).toMatchObject({ msgtype: 'm.image', url: 'mxc://a/b' });
});
