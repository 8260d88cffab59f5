import { completeMonitor, writtenMonitor, type MonitorInput } from '@trustmonitor/protocol';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, describe, expect, it } from 'vitest';
import { checkOf, probeAt } from '../support/probing.ts';

/** `/N` redirects N times. */
const server = createServer(({ url = '' }, response) => {
  const left = Number(url.slice(1));
  if (left > 0) response.writeHead(302, { location: `/${left - 1}` });
  response.end('ok');
}).listen(0, '127.0.0.1');
await once(server, 'listening');
afterAll(() => void server.close());

const chain = (length: number): string =>
  `http://127.0.0.1:${(server.address() as AddressInfo).port}/${length}`;
const limited = (maxRedirects?: number) => (maxRedirects === undefined ? {} : { maxRedirects });
const journey = (first: number, second: number): MonitorInput => ({
  name: 'Journey',
  type: 'journey',
  steps: [
    { name: 'Five', request: { url: chain(first), maxRedirects: 5 } },
    { name: 'Default', request: { url: chain(second) } },
  ],
});
const outcomeOf = async (input: MonitorInput) => (await probeAt(input)).failure?.class ?? 'up';

describe('maxRedirects', () => {
  it.each([
    [4, 4],
    [5, 5],
    [6, 6],
    [undefined, 20],
  ])('of %s follows %i redirects, and no more', async (written, most) => {
    const http = limited(written);

    expect(await outcomeOf({ url: chain(most), http })).toBe('up');
    expect(await outcomeOf({ url: chain(most + 1), http })).toBe('too_many_redirects');
  });

  it('holds for each step of a journey', async () => {
    expect(await outcomeOf(journey(5, 20))).toBe('up');
    expect(await outcomeOf(journey(6, 0))).toBe('too_many_redirects');
  });

  it('of 5 differs from the default in no field that released agents lack', () => {
    const { check: five } = checkOf({ url: chain(0), http: limited(5) });
    const { check: usual } = checkOf({ url: chain(0) });

    expect(five).not.toEqual(usual);
    expect({ ...five, retries: { ...five.retries, classes: usual.retries.classes } }).toEqual(
      usual,
    );
  });

  it('keeps its meaning through an export', () => {
    const plain = [5, 20, undefined].map((limit) => ({ url: chain(0), http: limited(limit) }));
    for (const monitor of [...plain, journey(0, 0)].map((input) => completeMonitor(input))) {
      expect(completeMonitor(writtenMonitor(monitor))).toEqual(monitor);
    }
  });
});
