import { createSocket } from 'node:dgram';
import { describe, expect, test } from 'vitest';
import { nameServerCanary } from '../../src/vitals/name-servers.ts';

const inTime = () => AbortSignal.timeout(120_000);

describe('name servers', () => {
  test('fail the canary only when silent; even a refusal passes', async () => {
    const server = createSocket('udp4');
    await new Promise<void>((resolve) => server.bind(0, '127.0.0.1', resolve));
    const canary = nameServerCanary([`127.0.0.1:${server.address().port}`]);
    expect(await canary(inTime())).toContain('ETIMEOUT');
    server.on('message', (query, { port }) => {
      const answer = Buffer.from(query);
      // A response (QR) that refuses (RCODE 5).
      answer.writeUInt16BE(0x8005, 2);
      server.send(answer, port, '127.0.0.1');
    });
    // The canary has a short limit of its own, which a starved machine can miss.
    await expect.poll(() => canary(inTime())).toBeNull();
    server.close();
  });
});
