/** Odd HTTP responses, given to the probe and to curl. */
import { createHash } from 'node:crypto';
import type { Socket } from 'node:net';
import { startRawTarget } from '@trustmonitor/testkit/targets';
import { probeAt } from '../../probing.ts';
import { askChromium } from '../browser.ts';
import { askCurl } from '../curl.ts';
import { type Comparison, type Generator, Random } from '../generator.ts';
import { bytesOf, type Draft, draftOf, ODDITIES } from './odd-responses.ts';

const NAMES = ODDITIES.map((group) => Object.keys(group));
export const ALL_NAMES = NAMES.flat();
/** The probability of each kind of oddity, after each has been tried alone. */
const ODDS = 0.3;
const MAX_IN_BROWSER = 300;
const MAX_PIECES = 400;
export const DOWN = { status: 'down' };

export const httpResponses: Generator = {
  name: 'HTTP responses',
  share: 0.4,
  async compare(seed, count) {
    const behaviours = behavioursOf(new Random(seed), count);
    const target = await startRawTarget((socket) => serve(socket, behaviours));
    try {
      const urls = behaviours.map((_, i) => `http://127.0.0.1:${target.port}/${i}`);
      const byCurl = await askCurl(urls.map((url) => ({ url })));
      const plain = `http://127.0.0.1:${target.port}/plain`;
      const byChromium = await askChromium([plain, ...urls.slice(0, MAX_IN_BROWSER)]);
      const comparisons: Comparison[] = [];
      for (const [i, { oddities, draft }] of behaviours.entries()) {
        const attempt = await probeAt({ url: urls[i]!, assertions: ['status < 1000'] });
        const { status, bodySha256 } = attempt.response!;
        const { exitCode, ...answer } = byCurl[i]!;
        const shown = byChromium?.[i + 1];
        comparisons.push({
          oddities,
          ours: attempt.outcome === 'up' ? { status, sha256: bodySha256 } : DOWN,
          theirs: {
            curl: exitCode === 0 ? seen(answer.status, answer.content) : DOWN,
            ...(shown !== undefined && {
              chromium:
                shown === null ? DOWN : seen(shown.status, Buffer.from(shown.content, 'base64')),
            }),
          },
          notes: `${attempt.failure?.detail}; curl ${exitCode}; ${shownHead(draft)}`,
        });
      }
      return comparisons;
    } finally {
      await target.close();
    }
  },
};

interface Behaviour {
  readonly oddities: readonly string[];
  readonly draft: Draft;
}

/** One for each oddity alone, and then of several at once. */
export function behavioursOf(random: Random, count: number): Behaviour[] {
  return Array.from({ length: count }, (_, i) => {
    const alone = ALL_NAMES[i];
    const oddities =
      alone === undefined
        ? NAMES.flatMap((names) => (random.chance(ODDS) ? [random.pick(names)] : []))
        : [alone];
    const content = `Welcome to the shop, number ${i}. ${'All is well. '.repeat(random.next() * 9)}`;
    return { oddities, draft: draftOf(content, new Set(oddities), random) };
  });
}

function serve(socket: Socket, behaviours: readonly Behaviour[]): void {
  socket.on('error', () => undefined);
  socket.setNoDelay(true);
  socket.once('data', (data) => {
    const index = Number(/\/(\d+) /.exec(data.toString('latin1'))?.[1]);
    const draft = behaviours[index]?.draft ?? draftOf('plain', new Set(), new Random(0));
    const bytes = bytesOf(draft);
    const size = Math.max(draft.pieces ?? bytes.length, bytes.length / MAX_PIECES);
    const send = (from: number): void => {
      if (from >= bytes.length || socket.destroyed) socket.end();
      else socket.write(bytes.subarray(from, from + size), () => send(from + size));
    };
    send(0);
  });
}

export function seen(status: number, content: Buffer): object {
  return { status, sha256: createHash('sha256').update(content).digest('hex') };
}

function shownHead(draft: Draft): string {
  return JSON.stringify(bytesOf(draft).toString('latin1').slice(0, 400));
}
