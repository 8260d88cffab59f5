import tls from 'node:tls';
import { makeAuthority, makeCertificate, startTlsTarget } from '@trustmonitor/testkit/targets';
import { expect, test, vi } from 'vitest';
import { probeAt, using } from '../support/probing.ts';

test('a closed TLS socket keeps none of its attempt’s listeners, and survives an error', async () => {
  const issuer = makeAuthority();
  const leaf = makeCertificate({ commonName: 'x', names: ['127.0.0.1'], issuer });
  const { port } = await using(startTlsTarget(leaf));
  using connect = vi.spyOn(tls, 'connect');
  const settings = { ca: issuer.certificate };
  const attempt = await probeAt({ type: 'tls', host: '127.0.0.1', port, tls: settings });
  expect(attempt.outcome).toBe('up');

  const socket = connect.mock.results[0]!.value as tls.TLSSocket;
  await expect.poll(() => socket.eventNames()).toEqual(['error']);
  expect(socket.listenerCount('error')).toBe(1);
  expect(() => socket.emit('error', new Error('late'))).not.toThrow();
});
