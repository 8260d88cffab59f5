/** TCP and DNS servers for the verdict tables. */
import { startRawTarget, type Behaviour } from '@trustmonitor/testkit/targets';
import { startDnsServer, type Reply } from '../../probes/test/support/dns-server.ts';

/** A greeting, and an answer to each line; some tools end their lines with LF alone. */
const speaker =
  (greeting: string, answer: (line: string) => string): Behaviour =>
  (socket) => {
    socket.write(greeting);
    socket.on('data', (data) => {
      for (const line of data.toString().split(/\r?\n/).slice(0, -1)) socket.write(answer(line));
    });
  };

const SPEAKERS = [
  speaker('220 mail.example ESMTP ready\r\n', (line) =>
    line.startsWith('EHLO') ? '250 ok\r\n' : '500 what\r\n',
  ),
  speaker('SSH-2.0-OpenSSH_9.2\r\n', () => ''),
  speaker('', () => 'PONG 1\r\n'),
];

export async function startSpeakers() {
  const targets = await Promise.all(SPEAKERS.map(startRawTarget));
  return {
    addresses: targets.map(({ port }) => `127.0.0.1:${port}`),
    close: () => Promise.all(targets.map((target) => target.close())),
  };
}

type Answer = NonNullable<Reply['answers']>[number];

const answer = (type: string, data: unknown): Answer =>
  ({ name: 'x', type, ttl: 60, class: 'IN', data }) as Answer;

/** By queried name. */
const NAMES: Readonly<Record<string, Reply>> = {
  'one.example': { answers: [answer('A', '192.0.2.1')] },
  'other.example': { answers: [answer('A', '198.51.100.7')] },
  'none.example': {},
  'gone.example': { rcode: 3 },
  'mail.example': { answers: [answer('MX', { preference: 10, exchange: 'mx.example' })] },
  'text.example': { answers: [answer('TXT', 'v=spf1 -all')] },
  'service.example': {
    answers: [answer('SRV', { priority: 1, weight: 2, port: 5222, target: 'im.example' })],
  },
  'alias.example': { answers: [answer('NS', 'ns1.example')] },
};

export const startNames = () =>
  startDnsServer(({ name }) => NAMES[name.toLowerCase()] ?? { rcode: 3 });
