/** An answer counts whenever it comes within the timeout. */
import { startHttpTarget } from '@trustmonitor/testkit/targets';
import { expect, it } from 'vitest';
import { type Responder, startDnsServer } from '../support/dns-server.ts';
import { probeAt, using, wordFor } from '../support/probing.ts';

const answering =
  (afterMs: number): Responder =>
  ({ name, type }) => ({
    answers: type === 'A' ? [{ type, name, data: '127.0.0.1' }] : [],
    afterMs,
  });

const silent: Responder = () => null;
const failing: Responder = () => ({ rcode: 2 });

it.each<[string, Responder[]]>([
  ['that takes longer than every retry waits', [answering(5_500)]],
  ['that is slow beside a silent one', [answering(1_500), silent]],
  ['behind a silent one and a failing one', [silent, failing, answering(0)]],
])('takes the answer of a name server %s', async (_what, responders) => {
  const { port } = await using(startHttpTarget());
  const started = await Promise.all(responders.map((one) => using(startDnsServer(one))));
  const resolver = { servers: started.map(({ address }) => address), hostsFile: null };
  const attempt = await probeAt(
    { url: `http://shop.test:${port}/` },
    { withinMs: 10_000, resolver },
  );
  expect(wordFor(attempt)).toBe('up');
});
