/** `version: 2` without TLS. */
import { once } from 'node:events';
import { createServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { startHttpTarget } from '@trustmonitor/testkit/targets';
import { expect, it, onTestFinished } from 'vitest';
import { probeAt, using } from '../support/probing.ts';

const http = { version: '2' } as const;

async function plainHttp2(): Promise<string> {
  const server = createServer((_request, response) => response.end('ok')).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
}

it('speaks HTTP/2 with prior knowledge, on agents that can', async () => {
  const url = await plainHttp2();
  const attempt = await probeAt({ url, http, assertions: ['body == "ok"'] });
  expect(attempt).toMatchObject({ failure: null, response: { httpVersion: '2' } });
});

it('takes nothing but a redirect from a server that only knows 1.1', async () => {
  const location = await plainHttp2();
  const old = await using(startHttpTarget());
  expect((await probeAt({ url: old.url, http })).failure).toMatchObject({
    class: 'protocol_error',
    detail: 'the server does not speak HTTP/2',
  });
  old.handler = (_request, response) => response.writeHead(301, { location }).end();
  const attempt = await probeAt({ url: old.url, http });
  expect(attempt).toMatchObject({ failure: null, response: { httpVersion: '2' } });
});
