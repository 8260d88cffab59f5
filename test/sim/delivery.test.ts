/** The nights through the coordinator's delivery, while services refuse messages and the database leaves and returns. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { isLongRun, listSeeds } from '../support/long-run.ts';
import {
  deliverNight,
  drawTroubles,
  recording,
  type Parts,
  type Troubles,
  type Turn,
} from './holds/delivery.ts';
import { judgeDelivery } from './holds/judge-delivery.ts';
import { drawSetup, playMix } from './holds/mix.ts';
import type { Night } from './holds/night.ts';
import { MINUTE } from './holds/people.ts';
import { plant } from './holds/plant.ts';
import type { Setup } from './holds/setup.ts';
import { World } from './holds/world.ts';

async function listBreaches(
  setup: Setup,
  play: (world: World) => Night,
  troubles: Troubles,
  parts?: Parts,
) {
  const turns: Turn[] = [];
  const night = play(new World(recording(turns), setup));
  const startMs = night.moments[0]!.atMs;
  const hasWorked = (inbox: string, fromMs: number, untilMs: number): boolean => {
    for (let ms = fromMs; ms < untilMs + 10_000; ms += 10_000)
      if (troubles.refuses(inbox, ms - startMs)) return false;
    return true;
  };
  return judgeDelivery(night, { ...(await deliverNight(turns, troubles, parts)), hasWorked });
}

test('random nights', { timeout: 1_800_000 }, async () => {
  const breaches: string[] = [];
  for (const seed of listSeeds(isLongRun ? 3_000 : 30, [94000741, 94001328, 94002712])) {
    const found = await listBreaches(
      drawSetup(seed),
      (world) => playMix(seed, world),
      drawTroubles(seed),
    );
    breaches.push(...found.map((one) => `${one} with seed ${seed}`));
  }
  expect(breaches).toEqual([]);
});

interface Scene extends Partial<Troubles> {
  readonly setup?: Setup;
  readonly story: (world: World) => void;
  /** The file below `notifying/`, its text, what replaces that, and the judge's breach. */
  readonly fault: readonly [file: string, from: string, to: string, breach: string];
}

// prettier-ignore
const SCENES: Record<string, Scene> = {
  'a page is retried in a silence': {
    refuses: (inbox, ms) => inbox === 'ada-call' && ms < 200_000,
    story(world) {
      world.fail('shop');
      // The call has been tried, and the second step has begun, which alone is paged again afterwards.
      world.wait(185_000);
      world.silence('shop', 45_000);
    },
    fault: ['delivery/owed-pages.ts', "if (owed === 'never') return", "if (owed !== 'now') return", 'lost'],
  },
  'a member’s summary is retried when its group has recovered': {
    refuses: (inbox, ms) => inbox === 'chat' && ms > 1_000 && ms < 80_000,
    story(world) {
      for (const id of ['shop', 'blog', 'wiki']) world.edit(id, { host: 'ingress' });
      world.fail('shop');
      world.wait(5_000);
      for (const id of ['blog', 'wiki']) world.fail(id);
      world.wait(55_000);
      world.fix('shop');
      world.wait(20_000);
      for (const id of ['blog', 'wiki']) world.fix(id);
    },
    fault: ['delivery/enqueue.ts', ', ...ended])', '])', 'after the all-clear'],
  },
  'a reminder is dropped between a page and its recovery': {
    refuses: (_, ms) => ms >= 7 * MINUTE && ms < 10 * MINUTE,
    story(world) {
      world.fail('shop');
      world.wait(9 * MINUTE);
      world.fix('shop');
    },
    fault: ['delivery/owed-pages.ts', 'earlier.some(', 'earlier.every(', 'left open: ada-text'],
  },
  'a page waits for its batch when the database leaves': {
    setup: { batching: { groupWaitMs: 30_000, groupIntervalMs: 10_000 } },
    isDatabaseAway: (ms) => ms > 0 && ms < 2 * MINUTE,
    story: (world) => world.fail('shop'),
    fault: ['in-memory/hand-over.ts', 'withoutSent(stored, handover)', 'stored.groups', 'sent twice'],
  },
  'without the database, the first of a group recovers while its page is retried': {
    refuses: (_, ms) => ms < 2 * MINUTE,
    isDatabaseAway: () => true,
    story(world) {
      for (const id of ['shop', 'blog', 'api', 'docs', 'mail']) {
        world.edit(id, { host: 'web', route: 'rings' });
        world.fail(id);
        if (id === 'shop') world.wait(1_000);
      }
      world.wait(90_000);
      world.fix('shop');
    },
    fault: ['in-memory/memory-directory.ts', 'withRoutedPeers(alerts, named, channel)', 'named', 'lost: ada-text'],
  },
};

const NOTIFYING = join(import.meta.dirname, '../../packages/coordinator/src/notifying');

test.for(Object.entries(SCENES))('%s', async ([, { setup = {}, story, fault, ...given }]) => {
  const troubles = { refuses: () => false, isDatabaseAway: () => false, ...given };
  const play = (world: World): Night => {
    story(world);
    world.wait(20 * MINUTE);
    return world.end();
  };
  expect(await listBreaches(setup, play, troubles)).toEqual([]);
  const [file, from, to, breach] = fault;
  const broken = await plant<Parts>(
    { contents: `export * from './holds/delivery-parts.ts';`, resolveDir: import.meta.dirname },
    { path: join(NOTIFYING, file), from, to },
    /delivery-parts|notifying\/(?:delivery|in-memory\/(?:hand-over|memory-directory))/,
  );
  expect((await listBreaches(setup, play, troubles, broken)).join()).toContain(breach);
});
