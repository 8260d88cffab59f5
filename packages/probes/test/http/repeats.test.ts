/** A retry never sends a request twice that the target may have acted on. */
import { closedPort, startHttpTarget } from '@trustmonitor/testkit/targets';
import { expect, it } from 'vitest';
import { attemptsAt, checkOf, type Monitored, using, wordFor } from '../support/probing.ts';

/** Takes each request, and breaks the connection of all but those to `/order`. */
async function shop() {
  const lines: string[] = [];
  const { url } = await using(
    startHttpTarget((request, response) => {
      lines.push(`${request.method} ${request.url}`);
      if (request.url === '/order') response.writeHead(303, { location: '/thanks' }).end();
      else request.socket.destroy();
    }),
  );
  return { url, lines };
}

const words = async (monitor: Monitored) =>
  (await attemptsAt({ retries: 1, ...monitor })).map(wordFor);

it.each([
  ['POST', 1],
  ['PATCH', 1],
  ['PUT', 2],
  ['DELETE', 2],
] as const)('sends %s %i times if its answer is lost', async (method, times) => {
  const { url, lines } = await shop();
  expect(await words({ url, http: { method } })).toHaveLength(times);
  expect(lines).toHaveLength(times);
});

it('retries a POST of which nothing was sent', async () => {
  const url = `http://127.0.0.1:${await closedPort()}/`;
  expect(await words({ url, http: { method: 'POST' } })).toEqual([
    'connect_refused',
    'connect_refused',
  ]);
});

it('retries a POST that the monitor calls idempotent, on agents that know the field', async () => {
  const { url, lines } = await shop();
  const monitor: Monitored = { url, http: { method: 'POST', idempotent: true } };
  await words(monitor);
  expect(lines).toEqual(['POST /', 'POST /']);
  expect(checkOf({ url, http: { idempotent: false } })).toEqual(checkOf({ url }));
});

it('does not order again when the redirect or a later step fails', async () => {
  const { url, lines } = await shop();
  await words({ url: `${url}/order`, http: { method: 'POST' } });
  expect(lines.splice(0)).toEqual(['POST /order', 'GET /thanks']);
  const steps = [
    { name: 'Order', request: { url: `${url}/order`, json: {}, followRedirects: false } },
    { name: 'Look', request: { url: `${url}/look` } },
  ];
  expect(await words({ type: 'journey', steps })).toEqual(['read_reset']);
  expect(lines).toEqual(['POST /order', 'GET /look']);
});
