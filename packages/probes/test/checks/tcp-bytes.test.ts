/** TCP scripts with bytes, on the start of PostgreSQL's protocol (SSLRequest). */
import { TLSSocket } from 'node:tls';
import {
  makeAuthority,
  makeCertificate,
  replyOnce,
  startRawTarget,
} from '@trustmonitor/testkit/targets';
import { expect, it } from 'vitest';
import { type Monitored, probeAt, using } from '../support/probing.ts';

const issuer = makeAuthority();
const { certificate, key } = makeCertificate({ commonName: 'db', names: ['localhost'], issuer });

const database = (port: number): Monitored => ({
  type: 'tcp',
  host: 'localhost',
  port,
  tcp: {
    script: [{ sendHex: '00000008 04D2 162f' }, { expectHex: '53' }, { startTls: true }],
    tls: { ca: issuer.certificate },
  },
  assertions: ['cert.daysLeft > 14'],
});

it('sends the bytes as written, and reaches the certificate', async () => {
  let received: number[] = [];
  const { port } = await using(
    startRawTarget((socket) => {
      socket.once('data', (data: Buffer) => {
        received = [data.length, data.readInt32BE(0), data.readInt32BE(4)];
        socket.write('S');
        new TLSSocket(socket, { isServer: true, cert: certificate, key }).on('error', () => null);
      });
    }),
  );
  expect((await probeAt(database(port))).failure).toBeNull();
  expect(received).toEqual([8, 8, 80_877_103]);
});

it('shows other bytes in hexadecimal', async () => {
  const { port } = await using(startRawTarget(replyOnce(Buffer.from([0x4e, 0, 0xff]))));
  expect((await probeAt(database(port))).failure?.detail).toBe(
    'expected 53, but received 4e 00 ff',
  );
});
