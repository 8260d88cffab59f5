/** Ordinary nights, each of which a team meets in its first year. */
import { DAYS } from './days.ts';
import { judge } from './judge.ts';
import { judgeClients } from './judge-clients.ts';
import { CLIENTS } from './clients.ts';
import { crash, RARE_MOVES } from './moves.ts';
import { MINUTE } from './people.ts';
import type { Setup } from './setup.ts';
import { PARTIAL, World, type Router } from './world.ts';

function failAndAnswer(world: World, id: string): void {
  world.fail(id);
  world.wait(15_000);
  world.acknowledge(id);
}

function failWith(world: World, ...ids: string[]): void {
  for (const id of ids) world.fail(id);
}

function failComposites(world: World): void {
  world.edit('site', { members: ['left', 'shared'] });
  world.edit('api', { members: ['shared', 'right'] });
  for (const id of ['left', 'shared', 'right']) world.edit(id, {});
  for (const id of ['site', 'api']) {
    world.fail(id);
    world.wait(15_000);
  }
}

type Story = (world: World) => void;
const inWorld = (setup: Setup, story: Story) => Object.assign(story, { setup });

const afterRareMove =
  (name: string): Story =>
  (world) => {
    world.edit('shop', { route: 'rings' });
    RARE_MOVES[name]!(world, 'shop', 'wakes').start();
    world.fail('shop');
  };

/** The hours begin ten minutes into the night, and last for twenty. */
const DAY = { day: DAYS['in winter'] };
const BATCHED = { batching: { groupWaitMs: 2 * MINUTE, groupIntervalMs: 10_000 } };
const OF_CLIENT = { clients: CLIENTS, chooseClient: () => 'bakery' };

export const NIGHTS = {
  'nobody answers': (world) => world.fail('shop'),
  'a silenced and a planned outage'(world) {
    world.silence('shop', 60 * MINUTE);
    world.edit('blog', { planned: true });
    failWith(world, 'shop', 'blog');
  },
  'a silence expires'(world) {
    world.fail('shop');
    world.wait(30_000);
    world.silence('shop', 4 * MINUTE);
  },
  'a deploy every other minute'(world) {
    world.fail('shop');
    for (let i = 0; i < 10; i++) {
      world.wait(2 * MINUTE);
      world.silence('shop', 4_000);
    }
  },
  'a dependency that works'(world) {
    world.edit('db', {});
    world.edit('shop', { needs: ['db'] });
    world.fail('shop');
  },
  'a dependency that wakes nobody'(world) {
    world.edit('db', { route: 'chats' });
    world.edit('shop', { needs: ['db'] });
    failWith(world, 'db', 'shop');
  },
  'a composite without an escalation'(world) {
    world.edit('site', { route: 'rings', members: ['left', 'right'] });
    world.fail('site');
  },
  'the first of two composites that share a member is acknowledged'(world) {
    failComposites(world);
    world.acknowledge('site');
  },
  'the second of two composites that share a member is acknowledged'(world) {
    failComposites(world);
    world.acknowledge('api');
  },
  'the database fails three minutes after the blog'(world) {
    for (const id of ['blog', 'shop', 'checkout']) world.edit(id, { needs: ['db'] });
    failAndAnswer(world, 'blog');
    world.wait(3 * MINUTE);
    failWith(world, 'db', 'shop', 'checkout');
  },
  'twelve follow the one that was answered'(world) {
    const ids = Array.from({ length: 13 }, (_, i) => `m${i}`);
    for (const id of ids) world.edit(id, { host: 'web', intervalMs: MINUTE });
    failAndAnswer(world, 'm0');
    for (const id of ids) {
      world.fail(id);
      world.wait(4_000);
    }
  },
  'three follow the one that nobody answers'(world) {
    for (let i = 0; i < 4; i++) {
      world.edit(`m${i}`, { host: 'web', intervalMs: MINUTE });
      world.fail(`m${i}`);
      world.wait(4_000);
    }
  },
  'a host recovers site by site'(world) {
    for (const id of ['shop', 'blog', 'api']) world.edit(id, { host: 'web' });
    failWith(world, 'shop', 'blog', 'api');
    world.wait(MINUTE);
    for (const id of world.ids) {
      world.fix(id);
      world.wait(20_000);
    }
  },
  'another team follows the one that has answered'(world) {
    world.edit('shop', { host: 'web' });
    world.edit('pay', { host: 'web', team: 'pay' });
    failAndAnswer(world, 'shop');
    world.wait(5_000);
    world.fail('pay');
  },
  'an acknowledged reboot'(world) {
    world.fail('shop');
    world.wait(5 * MINUTE);
    world.acknowledge('shop');
    world.wait(MINUTE);
    world.changeReason('shop');
  },
  'an acknowledged outage gets worse'(world) {
    world.edit('shop', { facts: PARTIAL });
    failAndAnswer(world, 'shop');
    world.wait(MINUTE);
    world.worsen('shop');
  },
  'an acknowledgement ends'(world) {
    failAndAnswer(world, 'shop');
    world.wait(MINUTE);
    world.unacknowledge();
  },
  'the acknowledgement of the second person ends'(world) {
    world.fail('shop');
    world.wait(5 * MINUTE);
    world.acknowledge('shop');
    world.unacknowledge();
  },
  'an acknowledgement ends in quiet hours'(world) {
    world.edit('shop', { route: 'rings' });
    world.fail('shop');
    world.wait(2 * MINUTE);
    world.acknowledge('shop');
    world.wait(MINUTE);
    world.edit('shop', { isQuiet: true });
    world.unacknowledge();
    world.edit('shop', { isQuiet: false });
  },
  'an acknowledged outage is handed over'(world) {
    failAndAnswer(world, 'shop');
    world.wait(MINUTE);
    world.handOver();
  },
  'a crash loop': (world) => crash(world, 'shop', 20, 4 * MINUTE),
  'a quick crash loop': (world) => crash(world, 'shop', 40, 50_000, 20_000),
  'a crash loop is acknowledged once'(world) {
    crash(world, 'shop', 2, 35_000);
    failAndAnswer(world, 'shop');
    crash(world, 'shop', 10, 4 * MINUTE, 2 * MINUTE);
  },
  'an outage after three deploys'(world) {
    for (let i = 0; i < 3; i++) {
      world.edit('shop', { planned: true });
      world.fail('shop');
      world.wait(40_000);
      world.fix('shop');
      world.wait(40_000);
      world.edit('shop', { planned: false });
      world.wait(20_000);
    }
    world.fail('shop');
  },
  'a crash loop ends with an outage that lasts'(world) {
    crash(world, 'shop', 2, 20_000);
    world.wait(7 * MINUTE);
    world.fix('shop');
  },
  'an acknowledged crash loop gets worse'(world) {
    world.edit('shop', { facts: PARTIAL });
    crash(world, 'shop', 2, 20_000);
    failAndAnswer(world, 'shop');
    world.fix('shop');
    world.wait(20_000);
    world.edit('shop', { facts: {}, ack: undefined });
    world.fail('shop');
  },
  'an outage ends in its silence'(world) {
    world.fail('shop');
    world.wait(MINUTE);
    world.silence('shop', 15 * MINUTE);
    world.fix('shop');
  },
  'an acknowledgement ends in a silence, and the rotation is handed over'(world) {
    world.fail('shop');
    world.wait(5 * MINUTE);
    world.acknowledge('shop');
    world.silence('shop', 5 * MINUTE);
    world.unacknowledge();
    world.handOver();
  },
  'a dependency is out of sight'(world) {
    world.edit('shop', { route: 'rings', needs: ['db'] });
    failAndAnswer(world, 'db');
    world.edit('db', { isUnobserved: true });
    world.wait(10 * MINUTE);
    world.fail('shop');
  },
  'the first site of a host recovers, and the rest are acknowledged'(world) {
    const ids = ['shop', 'blog', 'api', 'docs'];
    for (const id of ids) world.edit(id, { host: 'web' });
    failWith(world, ...ids);
    world.wait(MINUTE);
    world.fix('shop');
    world.wait(10 * MINUTE);
    world.acknowledge('blog');
  },
  'one monitor of a budget is silenced': afterRareMove('alert of several'),
  'the pager of a dependency fails': afterRareMove('dependency with a failing pager'),
  'a dependency fails in fewer regions': afterRareMove('regional dependency'),
  'a member has its own alerts': afterRareMove('spare with its own alerts'),
  'quiet hours let a critical outage pass': afterRareMove('quiet hours below critical'),
  'the texts of the person on call fail': afterRareMove('failing texts'),
  'an outage ends while the server is away'(world) {
    world.fail('shop');
    world.wait(30_000);
    world.restart(4 * MINUTE);
    world.fix('shop');
  },
  'an outage begins with its silence, and messages wait': inWorld(BATCHED, (world) => {
    world.edit('shop', {});
    world.wait(MINUTE);
    world.silence('shop', 60 * MINUTE);
    world.fail('shop');
  }),
  'nobody answers for hours, and messages wait': inWorld(BATCHED, (world) => {
    world.fail('shop');
    world.wait(180 * MINUTE);
  }),
  'an outage ends while its page waits': inWorld(BATCHED, (world) => {
    world.fail('shop');
    world.wait(40_000);
    world.fix('shop');
  }),
  'one of two outages ends while their page waits': inWorld(BATCHED, (world) => {
    for (const id of ['shop', 'blog', 'api']) world.edit(id, { host: 'web', route: 'rings' });
    failWith(world, 'shop', 'blog', 'api');
    world.wait(40_000);
    world.fix('shop');
  }),
  'a crash loop that is quicker than its page': inWorld(BATCHED, (world) =>
    crash(world, 'shop', 20, 90_000),
  ),
  'an outage of the night is acknowledged by day': inWorld(DAY, (world) => {
    world.fail('shop');
    world.wait(11 * MINUTE);
    world.acknowledge('shop');
  }),
  'an acknowledgement ends by day': inWorld(DAY, (world) => {
    world.edit('shop', { route: 'rings' });
    world.fail('shop');
    world.wait(2 * MINUTE);
    world.acknowledge('shop');
    world.wait(15 * MINUTE);
    world.unacknowledge();
    world.wait(15 * MINUTE);
  }),
  'what was acknowledged by day grows at night': inWorld(DAY, (world) => {
    for (const id of ['db', 'shop', 'checkout'])
      world.edit(id, { route: 'rings', needs: id === 'db' ? [] : ['db'] });
    world.wait(15 * MINUTE);
    failAndAnswer(world, 'db');
    world.wait(20 * MINUTE);
    failWith(world, 'shop', 'checkout');
  }),
  'hours that began before midnight': inWorld(
    { day: DAYS['that begin before midnight'] },
    (world) => world.fail('shop'),
  ),
  'a client’s site needs the operator’s database': inWorld(OF_CLIENT, (world) => {
    world.edit('db', { client: undefined });
    world.edit('shop', { needs: ['db'] });
    failWith(world, 'db', 'shop');
  }),
  'a client’s outage is acknowledged, and changes': inWorld(OF_CLIENT, (world) => {
    failAndAnswer(world, 'shop');
    world.changeReason('shop');
  }),
  'a client’s site is in maintenance, and its budget burns': inWorld(OF_CLIENT, (world) => {
    world.edit('shop', { planned: true });
    world.edit('budget', { facts: { kind: 'slo', verdict: null } });
    failWith(world, 'shop', 'budget');
  }),
} satisfies Record<string, Story>;

export type Name = keyof typeof NIGHTS;

/** Returns the judge's breaches. */
export function playNight(name: Name, by: Router): string[] {
  const story: Story & { setup?: Setup } = NIGHTS[name];
  const world = new World(by, story.setup);
  story(world);
  world.wait(20 * MINUTE);
  const night = world.end();
  return [...judge(night), ...judgeClients(night)];
}
