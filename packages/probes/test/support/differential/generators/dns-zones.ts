/** Name servers and zones, asked by the probe, by c-ares (as in curl and Node.js), and by `dig`. */
import { execFile } from 'node:child_process';
import { Resolver } from 'node:dns/promises';
import { promisify } from 'node:util';
import type { Answer } from 'dns-packet';
import { type Reply, startDnsServer } from '../../dns-server.ts';
import { probeAt } from '../../probing.ts';
import { type Comparison, type Generator, Random } from '../generator.ts';

const TYPES = ['A', 'AAAA', 'CNAME', 'MX', 'NS', 'TXT'] as const;
type Type = (typeof TYPES)[number];
const DIG = '/usr/bin/dig';
/** Each needs a process. */
const MAX_BY_DIG = 30;
const RCODES = { FORMERR: 1, SERVFAIL: 2, NXDOMAIN: 3, NOTIMP: 4, REFUSED: 5 } as const;

interface Question {
  readonly name: string;
  readonly transport: 'udp' | 'tcp';
  readonly hasEdns: boolean;
}

/** Modifies a correct reply. */
type Oddity = (reply: Reply, question: Question) => Reply;

const answering =
  (rcode: number): Oddity =>
  () => ({ rcode });

const ODDITIES: Readonly<Record<string, Oddity>> = {
  'no such name': answering(RCODES.NXDOMAIN),
  'no such records': () => ({}),
  'a server that fails': answering(RCODES.SERVFAIL),
  'a server that refuses': answering(RCODES.REFUSED),
  'no EDNS': (reply, { hasEdns }) => (hasEdns ? { rcode: RCODES.FORMERR } : reply),
  'EDNS is not implemented': (reply, { hasEdns }) => (hasEdns ? { rcode: RCODES.NOTIMP } : reply),
  'too long for UDP': (reply, { transport }) => (transport === 'udp' ? { truncated: true } : reply),
  'an alias': (reply, { name }) => {
    const answers = reply.answers!;
    // A query for the alias itself is not followed further.
    if (answers.some(({ type }) => type === 'CNAME')) return reply;
    const real = answers.map((answer) => ({ ...answer, name: 'real.test' }));
    return { answers: [{ name, type: 'CNAME', data: 'real.test' }, ...real] };
  },
  'names in capitals': (reply, { name }) => ({
    answers: reply.answers!.map((answer) => ({ ...answer, name: name.toUpperCase() })),
  }),
  'the same records again and again': ({ answers = [] }) => ({
    answers: Array.from({ length: 8 }, () => answers).flat(),
  }),
  'a late answer': (reply) => ({ ...reply, afterMs: 30 }),
};

const RECORDS: Readonly<Record<Type, (random: Random) => unknown>> = {
  A: (random) => `192.0.2.${1 + Math.floor(random.next() * 250)}`,
  AAAA: (random) => `2001:db8::${1 + Math.floor(random.next() * 9)}`,
  CNAME: () => 'elsewhere.test',
  MX: (random) => ({ preference: Math.floor(random.next() * 99), exchange: 'mail.test' }),
  NS: (random) => `ns${Math.floor(random.next() * 9)}.test`,
  TXT: (random) => ['v=spf1 ', `include:${Math.floor(random.next() * 9)}.test`],
};

interface Behaviour {
  readonly oddities: readonly string[];
  readonly name: string;
  readonly type: Type;
  readonly answers: readonly Answer[];
}

export const dnsZones: Generator = {
  name: 'DNS zones',
  share: 0.2,
  async compare(seed, count) {
    const behaviours = behavioursOf(new Random(seed), count);
    const server = await startDnsServer(({ name }, transport, { additionals = [] }) => {
      const behaviour = behaviours[Number(/\d+/.exec(name)?.[0])];
      if (behaviour === undefined) return null;
      const question = { name, transport, hasEdns: additionals.length > 0 };
      return behaviour.oddities.reduce<Reply>((reply, odd) => ODDITIES[odd]!(reply, question), {
        answers: behaviour.answers,
      });
    });
    // Other builds fall back differently, so only the one that `npm test` installs is a judge.
    const hasDig = await promisify(execFile)(DIG, ['-v']).then(
      ({ stdout, stderr }) => /^DiG 9\.18\..*Debian/.test(stdout + stderr),
      () => false,
    );
    try {
      const comparisons: Comparison[] = [];
      for (const [i, { oddities, name, type }] of behaviours.entries()) {
        const attempt = await probeAt({
          type: 'dns',
          host: name,
          dns: { server: server.address, recordType: type },
        });
        const answers = attempt.response?.dns?.answers ?? [];
        comparisons.push({
          oddities: [...oddities, type],
          ours: attempt.outcome === 'up' ? { answers: sorted(answers) } : DOWN,
          theirs: {
            'c-ares': await askCares(server.address, name, type),
            ...(hasDig && i < MAX_BY_DIG && { dig: await askDig(server.address, name, type) }),
          },
          notes: `${name}; ${attempt.failure?.class}: ${attempt.failure?.detail}`,
        });
      }
      return comparisons;
    } finally {
      await server.close();
    }
  },
};

const DOWN = { answers: 'none' };

function behavioursOf(random: Random, count: number): Behaviour[] {
  const alone = Object.keys(ODDITIES);
  return Array.from({ length: count }, (_, i) => {
    const name = `n${i}.test`;
    const type = random.pick(TYPES);
    const length = type === 'CNAME' ? 1 : 1 + Math.floor(random.next() * 4);
    const answers = Array.from({ length }, () => {
      return { name, type, ttl: 60, data: RECORDS[type](random) } as Answer;
    });
    const oddity = alone[i] ?? (random.chance(0.7) ? random.pick(alone) : null);
    return { oddities: oddity === null ? [] : [oddity], name, type, answers };
  });
}

/** Normalised and deduplicated. */
function sorted(answers: readonly string[]): string[] {
  return [...new Set(answers.map((answer) => answer.toLowerCase().replace(/\.$/, '')))].toSorted();
}

async function askCares(server: string, name: string, type: Type): Promise<object> {
  const resolver = new Resolver({ timeout: 60_000, maxTimeout: 60_000, tries: 2 });
  resolver.setServers([server]);
  try {
    const records = (await resolver.resolve(name, type)) as readonly unknown[];
    return { answers: sorted(records.map(written)) };
  } catch {
    return DOWN;
  }
}

function written(record: unknown): string {
  if (Array.isArray(record)) return record.join('');
  if (typeof record !== 'object' || record === null) return String(record);
  const { priority, exchange } = record as { priority: number; exchange: string };
  return `${priority} ${exchange}`;
}

async function askDig(server: string, name: string, type: Type): Promise<object> {
  const [address = '', port = ''] = server.split(':');
  const { stdout } = await promisify(execFile)(DIG, [
    ...['-r', `@${address}`, '-p', port, '+noall', '+answer', '+comments', name, type],
  ]);
  const answers = stdout.split('\n').flatMap((line) => {
    const [, , , kind, ...data] = line.startsWith(';') ? [] : line.split(/\s+/);
    return kind === type ? [data.join(' ').replace(/" "|"/g, '')] : [];
  });
  return /status: NOERROR/.test(stdout) && answers.length > 0 ? { answers: sorted(answers) } : DOWN;
}
