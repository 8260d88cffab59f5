/** What can happen to a target in a night. No move names a stage: the test finds out which ones each reaches. */
import type { Route } from './configure.ts';
import { MINUTE } from './people.ts';
import { PARTIAL, type World } from './world.ts';

export interface Play {
  /** The target that may cover this one. */
  readonly other?: string;
  start(): void;
  stop?(): void;
}

/** Sets the scene. `route` is that of the other target. */
export type Move = (world: World, id: string, route: Route) => Play;

const NOTHING: Play = { start: () => undefined };

const toggle =
  (
    flag:
      | 'planned'
      | 'isQuiet'
      | 'isUnobserved'
      | 'isDrained'
      | 'isQuietBelowCritical'
      | 'hasOwnAlerts',
  ): Move =>
  (world, id) => ({
    start: () => world.edit(id, { [flag]: true }),
    stop: () => world.edit(id, { [flag]: false }),
  });

function addOther(world: World, name: string, route: Route): Required<Play> {
  const other = `${name}${world.ids.length}`;
  world.edit(other, { route });
  return { other, start: () => world.fail(other), stop: () => world.fix(other) };
}

/** Whether it is an ordinary monitor, whose kind a move may still choose. */
const isPlain = (world: World, id: string): boolean =>
  !world.get(id).facts && world.get(id).members.length === 0;
const isMember = (world: World, id: string): boolean =>
  world.ids.some((one) => world.get(one).members.includes(id));

const neighbour: Move = (world, id, route) => {
  if (world.get(id).members.length > 0) return NOTHING;
  const play = addOther(world, 'blog', route);
  const host = world.get(id).host ?? id;
  for (const one of [id, play.other]) world.edit(one, { host });
  return play;
};

const composite: Move = (world, id, route) => {
  if (!isPlain(world, id)) return NOTHING;
  const [twin, { other }] = [addOther(world, 'twin', 'wakes'), addOther(world, 'site', route)];
  world.edit(other, { members: [id, twin.other] });
  return { ...twin, other };
};

function flap(world: World, ids: readonly string[]): void {
  for (let i = 0; i < 3; i++) {
    for (const id of ids) world.fix(id);
    world.wait(5_000);
    for (const id of ids) world.fail(id);
    world.wait(5_000);
  }
}

export const MOVES: Readonly<Record<string, Move>> = {
  silence: (world, id) => ({
    start: () => world.silence(id, 600 * MINUTE),
    stop: () => world.silence(id, 0),
  }),
  maintenance: toggle('planned'),
  'quiet hours': toggle('isQuiet'),
  'lost agents': toggle('isUnobserved'),
  acknowledge: (world, id) => ({ start: () => world.acknowledge(id) }),
  'lost database': (world, id) => ({ start: () => world.doubt(id) }),
  flap: (world, id) => ({ start: () => flap(world, [id]) }),
  neighbour,
  composite,
  spare: (world, id, route) => ({ ...composite(world, id, route), ...NOTHING }),
  'flap together'(world, id, route) {
    const play = neighbour(world, id, route);
    return { ...play, start: () => flap(world, [play.other ?? id, id]) };
  },
  dependency(world, id, route) {
    const play = addOther(world, 'db', route);
    world.edit(id, { needs: [...world.get(id).needs, play.other] });
    return play;
  },
  symptom(world, id, route) {
    if (!isPlain(world, id) || isMember(world, id)) return NOTHING;
    const play = addOther(world, 'api', route);
    world.edit(id, {
      symptomOf: play.other,
      facts: { kind: 'slo', verdict: null, lookbackMs: MINUTE },
    });
    return play;
  },
  drain(world, id, route) {
    if (!isPlain(world, id) || isMember(world, id)) return NOTHING;
    world.edit(id, { facts: { verdict: 'partial', regionsDown: [`near-${id}`] } });
    return toggle('isDrained')(world, id, route);
  },
};

const breakInbox =
  (inbox: string): Move =>
  (world) => ({
    start: () => world.breakInbox(inbox, true),
    stop: () => world.breakInbox(inbox, false),
  });

/** Failing channels, and the settings that few people use. */
export const RARE_MOVES: Readonly<Record<string, Move>> = {
  'failing texts': breakInbox('ada-text'),
  'dependency with a failing pager': (world, id) => {
    const { other, start } = MOVES['dependency']!(world, id, 'pages') as Required<Play>;
    const pager = breakInbox('pager')(world, id, 'pages');
    return {
      ...pager,
      other,
      start() {
        pager.start();
        start();
      },
    };
  },
  'dependency with a pager': (world, id) => MOVES['dependency']!(world, id, 'pages'),
  'quiet hours below critical': toggle('isQuietBelowCritical'),
  'own alerts': toggle('hasOwnAlerts'),
  'spare with its own alerts'(world, id, route) {
    MOVES['spare']!(world, id, route);
    return toggle('hasOwnAlerts')(world, id, route);
  },
  'regional dependency'(world, id, route) {
    if (!isPlain(world, id) || isMember(world, id)) return NOTHING;
    const play = MOVES['dependency']!(world, id, route === 'wakes' ? 'pages' : route);
    world.edit(play.other!, { facts: PARTIAL });
    world.edit(id, {
      facts: { ...PARTIAL, regionsDown: route === 'rings' ? ['eu'] : ['eu', 'us'] },
    });
    return play;
  },
  'alert of several'(world, id, route) {
    if (!isPlain(world, id) || isMember(world, id) || world.get(id).needs.length > 0)
      return NOTHING;
    const about = ['left', 'right'].map((name) => addOther(world, name, route).other);
    world.edit(id, { about, facts: { kind: 'slo', verdict: null } });
    return MOVES['silence']!(world, about[0]!, route);
  },
};

/** These hold nothing, but disturb what does. */
export const EDITS: readonly ((world: World, id: string, route: Route) => void)[] = [
  (world, id) => world.fail(id),
  (world, id) => world.fix(id),
  (world, id) => world.acknowledge(id),
  (world, id) => world.split(id),
  (world, id, route) => world.edit(id, { route }),
  (world, id) => world.edit(id, { team: `${world.get(id).team}+` }),
  (world) => world.restart(),
];

export const DISTURBANCES: typeof EDITS = [
  (world) => world.handOver(),
  (world) => world.unacknowledge(),
  (world, id) => world.changeReason(id),
];

/** It is down for so long, and then up for so long, again and again. It ends down. */
export function crash(
  world: World,
  id: string,
  times: number,
  downMs: number,
  upMs = 40_000,
): void {
  for (let i = 0; i < times; i++) {
    world.fail(id);
    world.wait(downMs);
    world.fix(id);
    world.wait(upMs);
  }
  world.fail(id);
}

/** What takes time. */
export const SPELLS: typeof EDITS = [
  (world, id) => world.silence(id, 4 * MINUTE),
  (world) => world.restart(4 * MINUTE),
  (world, id) => crash(world, id, 8, 100_000),
  (world, id) => {
    if (!isPlain(world, id) || isMember(world, id) || world.get(id).down) return;
    world.edit(id, { facts: PARTIAL });
    world.fail(id);
    world.wait(20_000);
    world.acknowledge(id);
    world.wait(20_000);
    world.worsen(id);
  },
];
