import { abilitiesFor } from '@trustmonitor/protocol';
import { makeCertificate, startHttpTarget } from '@trustmonitor/testkit/targets';
import { expect, test } from 'vitest';
import { checkOf, probeAt, using } from '../support/probing.ts';

test('a WebDAV folder can be checked, by agents that know its method', async () => {
  const { url } = await using(
    startHttpTarget(({ method }, reply) =>
      reply.writeHead(method === 'PROPFIND' ? 207 : 405).end(),
    ),
  );
  const monitor = { url, http: { method: 'PROPFIND' } } as const;
  expect(await probeAt(monitor)).toMatchObject({ outcome: 'up', response: { status: 207 } });
  expect(abilitiesFor(checkOf(monitor).check)).not.toEqual([]);
  const header = { url, http: { headers: { method: 'PROPFIND' } } };
  expect(abilitiesFor(checkOf(header).check)).toEqual([]);
});

test.each([
  [{ host: 'shop.example:8443' }, {}, true],
  [{ host: 'shop.example' }, { serverName: 'shop.example' }, false],
  [{}, {}, false],
])('a 421 with the headers %j and %j hints at the server name: %s', async (headers, tls, hints) => {
  const identity = makeCertificate({ commonName: 'x', names: ['shop.example'] });
  const { url } = await using(
    startHttpTarget((_request, reply) => reply.writeHead(421).end(), { identity }),
  );
  const { failure } = await probeAt({ url, http: { headers, tls: { ...tls, verify: false } } });
  expect(failure?.detail.includes('write `serverName: shop.example` under `tls`')).toBe(hints);
});
