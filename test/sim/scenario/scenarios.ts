/** Named runs: each draws a plan from a seed. */
import { Rng } from '../kernel/rng.ts';
import { CALM } from '../model/network.ts';
import { IPV6_URL } from '../model/own-network.ts';
import { QUIET } from '../model/region.ts';
import type { Spell } from '../model/target.ts';
import { OWN_FAULTS, drawFaults, type Fault } from './faults.ts';
import type { Plan, PlannedMonitor } from './plan.ts';

const INTERVAL_MS = 10_000;
const FAULTS_END_MS = 150_000;
/** What a steady end takes: 60 s to heal, and as long again without a change. */
const QUIET_END_MS = 130_000;

const MONITORS: readonly Omit<PlannedMonitor, 'spells'>[] = [
  { input: monitor('rotating', { mode: 'rotate' }), isSilentWhenDown: false },
  { input: monitor('everywhere', { mode: 'all' }), isSilentWhenDown: false },
  { input: monitor('silent', { mode: 'rotate' }), isSilentWhenDown: true },
  { input: monitor('partly', { mode: 'all', partial: 'incident' }), isSilentWhenDown: false },
];

function monitor(name: string, more: Partial<PlannedMonitor['input']>): PlannedMonitor['input'] {
  return { name, url: 'https://example.test/', interval: '10s', timeout: '4s', ...more };
}

/** Draws what a target does: nothing, outages, flapping, grey, or down for one region. */
function drawSpells(rng: Rng, untilMs: number): Spell[] {
  const spells: Spell[] = [];
  let from = rng.below(60_000);
  while (from < untilMs) {
    const to = from + Math.ceil(rng.exponential(30_000)) + 1;
    const kind = rng.float();
    if (kind < 0.15) spells.push({ kind: 'grey', from, to, share: 0.3 });
    else if (kind < 0.3) spells.push(...flaps(from, to));
    else spells.push({ kind: 'down', from, to, regions: rng.chance(0.2) ? ['r1'] : null });
    from = to + Math.ceil(rng.exponential(40_000)) + 1;
  }
  return spells;
}

function flaps(from: number, to: number): Spell[] {
  const spells: Spell[] = [];
  for (let at = from; at < to; at += 6_000) {
    spells.push({ kind: 'down', from: at, to: at + 3_000, regions: null });
  }
  return spells;
}

function drawMonitors(rng: Rng, untilMs: number): PlannedMonitor[] {
  return MONITORS.map((one) => ({ ...one, spells: drawSpells(rng, untilMs) }));
}

/** Only targets fail, with one full outage each. Measures detection time. */
function healthy(seed: number): Plan {
  const rng = new Rng(seed, 'plan');
  const monitors = MONITORS.filter(({ isSilentWhenDown }) => !isSilentWhenDown).map((one) => {
    const from = 60_000 + rng.below(INTERVAL_MS);
    return { ...one, spells: [{ kind: 'down' as const, from, to: 300_000, regions: null }] };
  });
  return {
    ...BASE,
    linkQuality: CALM,
    monitors,
    faults: [],
    durationMs: 180_000,
    endsSteady: true,
    isHealthy: true,
  };
}

/** Targets with the default settings hang, each at its own phase, one after another. */
function hung(seed: number): Plan {
  const rng = new Rng(seed, 'plan');
  const monitors = Array.from({ length: 12 }, (_, i): PlannedMonitor => {
    const from = 90_000 + i * 30_000 + rng.below(30_000);
    return {
      input: { name: `hung ${i}`, url: 'https://example.test/' },
      spells: [{ kind: 'down', from, to: from + 50_000, regions: null }],
      isSilentWhenDown: true,
    };
  });
  return { ...healthy(seed), regions: 3, monitors, durationMs: 660_000 };
}

/** Random faults of all kinds, with failing targets. */
function chaos(seed: number): Plan {
  const rng = new Rng(seed, 'plan');
  return {
    ...BASE,
    regions: rng.pick([3, 5]),
    monitors: drawMonitors(rng, FAULTS_END_MS),
    faults: drawFaults(rng, rng.between(2, 16), FAULTS_END_MS),
    durationMs: FAULTS_END_MS + QUIET_END_MS,
    endsSteady: true,
    isHealthy: false,
  };
}

/** The same faults with healthy targets, over uplinks with random and burst loss. */
function noise(seed: number): Plan {
  const plan = chaos(seed);
  const noisy = { loss: 0.01, burstMs: 10_000, burstShare: 0.01 };
  return {
    ...plan,
    regions: 5,
    noise: noisy,
    monitors: plan.monitors.map((one) => ({ ...one, spells: [] })),
  };
}

/**
 * All regions lose their uplinks at once while canary results are cached. Later, most targets
 * really go down.
 */
function fleet(seed: number): Plan {
  const rng = new Rng(seed, 'plan');
  const from = 150_000 + rng.below(INTERVAL_MS);
  const monitors = Array.from({ length: FLEET }, (_, i): PlannedMonitor => {
    const isDown = i % 4 !== 0;
    return {
      input: monitor(`fleet ${i}`, { mode: 'rotate' }),
      spells: isDown ? [{ kind: 'down', from, to: 600_000, regions: null }] : [],
      isSilentWhenDown: rng.chance(0.5),
    };
  });
  const deadMs = 25_000 + rng.below(30_000);
  return {
    ...BASE,
    coordinators: 2,
    linkQuality: CALM,
    monitors,
    faults: Array.from({ length: BASE.regions }, (_, who) => [
      { kind: 'canaries-stale' as const, atMs: 30_000, forMs: 80_000, who, amount: 0 },
      {
        kind: 'region-dead' as const,
        atMs: 40_000 + rng.below(200),
        forMs: deadMs,
        who,
        amount: 0,
      },
    ]).flat(),
    durationMs: 240_000,
    endsSteady: true,
    isHealthy: false,
  };
}

/** One region inverts its votes for a while, and a target goes down meanwhile. */
function wrong(seed: number): Plan {
  const rng = new Rng(seed, 'plan');
  const forMs = 110_000 + rng.below(20_000);
  return {
    ...BASE,
    agentsPerRegion: 1,
    coordinators: 2,
    monitors: Array.from({ length: 6 }, (_, i): PlannedMonitor => {
      const spell = { kind: 'down' as const, from: 120_000, to: 170_000, regions: null };
      return {
        input: monitor(`wrong ${i}`, { mode: 'all', interval: '5s' }),
        spells: i === 0 ? [spell] : [],
        isSilentWhenDown: false,
      };
    }),
    faults: [{ kind: 'region-wrong', atMs: 20_000, forMs, who: 0, amount: 0 }],
    durationMs: 280_000,
    endsSteady: true,
    isHealthy: false,
  };
}

/** The same with a region whose uplink is dead. */
function offline(seed: number): Plan {
  const plan = wrong(seed);
  return { ...plan, faults: plan.faults.map((fault) => ({ ...fault, kind: 'region-dead' })) };
}

/** A target is down for `count` of five regions. */
function drawRegional(rng: Rng, count: number, from: number, forMs: number): Spell {
  const regions = new Set<string>();
  while (regions.size < count) regions.add(`r${rng.below(5)}`);
  return { kind: 'down', from, to: from + forMs, regions: [...regions] };
}

/** Targets with the default settings fail for two of five unequal regions. Measures the time to page. */
function regional(seed: number): Plan {
  const rng = new Rng(seed, 'plan');
  return {
    ...healthy(seed),
    roundTripsMs: [20, 20, 150, 150, 300],
    agentsPerRegion: 1,
    coordinators: 1,
    monitors: Array.from({ length: 6 }, (_, i) => ({
      input: { name: `regional ${i}`, url: 'https://example.test/' },
      spells: [drawRegional(rng, 2, 60_000 + rng.below(30_000), 300_000)],
      isSilentWhenDown: i % 2 === 1,
    })),
    durationMs: 540_000,
    judgesRegions: true,
  };
}

/** Targets fail for none, one or two of those regions, while one agent has a fault of its own. */
function unequal(seed: number): Plan {
  const rng = new Rng(seed, 'plan');
  const ipv6 = { input: monitor('IPv6', { url: IPV6_URL }), isSilentWhenDown: false };
  const kind = OWN_FAULTS[seed % OWN_FAULTS.length]!;
  const [atMs, forMs] = [rng.between(20_000, 150_000), rng.between(60_000, 150_000)];
  return {
    ...regional(seed),
    monitors: [...MONITORS, ipv6].flatMap((one) => [
      { ...one, spells: [] },
      {
        ...one,
        spells: [drawRegional(rng, rng.pick([1, 2]), rng.between(40_000, 90_000), 200_000)],
      },
    ]),
    faults: [{ kind, atMs, forMs, who: rng.below(5), amount: 0 }],
    durationMs: 300_000 + QUIET_END_MS,
    isHealthy: false,
  };
}

const PAUSES = ['broker-pause', 'coordinator-pause', 'agent-pause', 'store-stall'] as const;

/**
 * Processes pause repeatedly for 0.1 to 10 s at any point of a round. Targets always respond within
 * their timeout, some only just.
 */
function pauses(seed: number): Plan {
  const rng = new Rng(seed, 'plan');
  const faults: Fault[] = [];
  for (let atMs = 20_000; atMs < FAULTS_END_MS; atMs += 500 + rng.below(6_000)) {
    // As many short ones as long ones.
    const forMs = Math.round(100 * 100 ** rng.float());
    faults.push({ kind: rng.pick(PAUSES), atMs, forMs, who: rng.below(64), amount: 0 });
  }
  const slow = (name: string, mode: 'all' | 'rotate', answerMs: number): PlannedMonitor => ({
    input: monitor(name, { mode, interval: '5s', timeout: '2s' }),
    spells: [],
    isSilentWhenDown: false,
    answerMs,
  });
  return {
    ...BASE,
    regions: 3,
    agentsPerRegion: 1,
    coordinators: 2,
    linkQuality: CALM,
    monitors: [
      slow('quick', 'rotate', 20),
      slow('slow', 'rotate', 700),
      slow('slow everywhere', 'all', 700),
      slow('slowest', 'all', 1_950),
    ],
    faults,
    durationMs: FAULTS_END_MS + QUIET_END_MS,
    endsSteady: true,
    isHealthy: false,
  };
}

/** 16 shards become 40 under 20 coordinators, while everything else goes wrong too. */
function growth(seed: number): Plan {
  const rng = new Rng(seed, 'growth');
  const plan = chaos(seed);
  return {
    ...plan,
    coordinators: 20,
    monitors: [...plan.monitors, ...drawMonitors(rng, FAULTS_END_MS)],
    splitsAtMs: Array.from({ length: 24 }, () => 20_000 + rng.below(60_000)),
  };
}

/** Very many monitors at 30 s on four coordinators. 16 shards become 32, and then 100 targets go down. */
export function largeNetwork(seed: number, monitors: number): Plan {
  const rng = new Rng(seed, 'plan');
  const input = monitor('one of many', { mode: 'rotate', interval: '30s', timeout: '10s' });
  const outage = (): Spell => ({
    kind: 'down',
    from: 70_000 + rng.below(10_000),
    to: 600_000,
    regions: null,
  });
  return {
    ...BASE,
    regions: 3,
    agentsPerRegion: 4,
    coordinators: 4,
    linkQuality: CALM,
    monitors: Array.from({ length: monitors }, (_, i) => ({
      input,
      spells: i < 100 ? [outage()] : [],
      isSilentWhenDown: false,
    })),
    faults: [],
    splitsAtMs: Array.from({ length: 16 }, (_, i) => 60_000 + 250 * i),
    durationMs: 145_000,
    endsSteady: true,
    isHealthy: true,
  };
}

/** Enough monitors to trigger the fleet brake on each of two coordinators. */
const FLEET = 48;

const BASE = {
  regions: 5,
  agentsPerRegion: 2,
  coordinators: 3,
  linkQuality: { ...CALM, loss: 0.001, duplicate: 0.01 },
  noise: QUIET,
} as const;

export const SCENARIOS = {
  healthy,
  hung,
  chaos,
  noise,
  fleet,
  wrong,
  offline,
  regional,
  unequal,
  pauses,
  growth,
} as const satisfies Record<string, (seed: number) => Plan>;
export type ScenarioName = keyof typeof SCENARIOS;
