/** Who is woken how often in ordinary nights, and the broken routers that the judge must refuse. */
import type { RoutingConfig, Send } from '@trustmonitor/alerting';
import * as router from '@trustmonitor/alerting/routing';
import { expect, test } from 'vitest';
import { NIGHTS, playNight, type Name } from './holds/nights.ts';
import type { Router } from './holds/world.ts';

const play = (name: Name, by: Router): string => playNight(name, by).join('\n');

test.for(Object.keys(NIGHTS) as Name[])('%s', (name) => {
  expect(play(name, router)).toBe('');
});

const withSends = (change: (send: Send) => Send[]): Router => ({
  ...router,
  route(...given) {
    const routed = router.route(...given);
    return { ...routed, sends: routed.sends.flatMap(change) };
  },
});

const ignoring = (changes: Partial<RoutingConfig>): Router => ({
  ...router,
  route: (state, moment, config) => router.route(state, moment, { ...config, ...changes }),
});

function sendingEndsLate(): Router {
  let held: { readonly send: Send; readonly atMs: number }[] = [];
  return {
    ...router,
    route(...given) {
      const [routed, { atMs }] = [router.route(...given), given[1]];
      for (const send of routed.sends)
        held.push({ send, atMs: atMs + (send.items[0]?.step === 'resolved' ? 60_000 : 0) });
      const sends = held.filter((one) => one.atMs <= atMs).map(({ send }) => send);
      held = held.filter((one) => one.atMs > atMs);
      return { ...routed, sends };
    },
  };
}

const repeat = <T>(one: T, length: number): T[] => Array.from({ length }, () => one);

test.for<[string, Router, Name, string]>([
  [
    'sends everything ten times',
    withSends((send) => repeat(send, 10)),
    'nobody answers',
    'woken too often: ada-text',
  ],
  [
    'adds five updates',
    withSends((send) => [
      send,
      ...repeat(
        { ...send, items: send.items.map((one) => ({ ...one, step: 'updated' as const })) },
        5,
      ),
    ]),
    'nobody answers',
    'woken too often: ada-call',
  ],
  [
    'never escalates',
    withSends((send) => (send.channel.startsWith('ben') ? [] : [send])),
    'nobody answers',
    'not escalated: shop',
  ],
  [
    'ignores silences',
    ignoring({ silences: [] }),
    'a silenced and a planned outage',
    'not quiet: ada-text for shop',
  ],
  [
    'ignores silences for one message that waits',
    {
      ...router,
      route: (state, moment, config) =>
        router.route(
          state,
          moment,
          moment.news[0]?.step === 'opened' ? { ...config, silences: [] } : config,
        ),
    },
    'an outage begins with its silence, and messages wait',
    'not quiet: chat for shop',
  ],
  [
    'ignores maintenance',
    ignoring({ mutesOf: () => [] }),
    'a silenced and a planned outage',
    'not quiet: ada-text for blog',
  ],
  [
    'sends no recoveries',
    withSends((send) => (send.items[0]?.step === 'resolved' ? [] : [send])),
    'nobody answers',
    'no end: ada-text',
  ],
  [
    'sends each recovery a minute late',
    sendingEndsLate(),
    'a host recovers site by site',
    'late end: ada-text',
  ],
  [
    'calls once more',
    withSends((send) => repeat(send, send.items[0]?.step === 'escalated' ? 2 : 1)),
    'a crash loop',
    'woken too often: ada-call',
  ],
  [
    'never calls',
    withSends((send) => (send.channel.endsWith('-call') ? [] : [send])),
    'nobody answers',
    'not reached: ada-call',
  ],
  [
    'sends only to the chat',
    withSends((send) => (send.channel === 'chat' ? [send] : [])),
    'nobody answers',
    'nobody woken: shop',
  ],
])('the judge refuses a router that %s', ([, broken, night, breach]) => {
  expect(play(night, broken)).toContain(breach);
});
