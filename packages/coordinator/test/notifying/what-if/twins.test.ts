/** Twins judge the replay: each is predicted from the other's past, and compared with what really paged it. */
import type { Monitor, Replay } from '@trustmonitor/protocol';
import {
  initialState,
  listIncidents,
  replayEdit,
  step,
  type EngineEvent,
} from '@trustmonitor/quorum';
import { finish } from '@trustmonitor/alerting/routing';
import { expect, test } from 'vitest';
import { isLongRun, listSeeds } from '../../../../../test/support/long-run.ts';
import { overlaps, type PastAlert } from '../../../src/notifying/what-if/cases.ts';
import { judgeRounds } from '../../../src/notifying/what-if/judge-again.ts';
import { buildEngineConfig } from '../../../src/core/rounds/engine-config.ts';
import { nextTick } from '../../../src/core/rounds/schedule.ts';
import { monitorOf } from '../../support/scheduled.ts';
import { drawHistory, live, predict, startDraws, type Life } from '../../support/twins.ts';

const USUAL = {
  interval: '30s',
  timeout: '10s',
  mode: 'rotate',
  confirm: { rounds: 2, after: '5s' },
  assertions: ['status < 400'],
};
const EDITS = {
  'confirm.after': ['20s', '45s', '90s', '2m'].map((after) => ({ confirm: { rounds: 2, after } })),
  'confirm.rounds': [
    { confirm: { rounds: 3, after: '30s' } },
    { confirm: { rounds: 5, after: '1m' } },
  ],
  recover: [{ recover: { rounds: 5 } }],
  quorum: [{ quorum: 'all' }, { quorum: 'any' }],
  'response time': [{ timeout: '3s' }, { assertions: ['status < 400', 'latency < 2s'] }],
};
const KINDS = Object.entries(EDITS);

interface Prediction {
  readonly kind: string;
  readonly source: Life;
  readonly twin: Life;
  readonly replay: Replay;
}

/** The twins have the same ticks, as a monitor has before and after an edit, but their regions take other turns. */
async function predictEachOther(seed: number): Promise<Prediction[]> {
  const draw = startDraws(seed);
  const history = drawHistory(draw);
  const [kind, edits] = KINDS[seed % KINDS.length]!;
  const [one, other] = [{}, edits[Math.floor(draw() * edits.length)]].map((edit) =>
    live(history, monitorOf(`twin-${seed}`, { ...USUAL, ...edit }), Math.floor(draw() * 3)),
  ) as [Life, Life];
  const ask = async (source: Life, twin: Life) => {
    const replay = (await predict(source, twin.monitor)) as Replay;
    return { kind, source, twin, replay };
  };
  return [await ask(one, other), await ask(other, one)];
}

/** In history 10 many outages are spared, and in 25 both broken replays hide one. */
const seeds = isLongRun ? listSeeds(200) : listSeeds(5, [10, 25]);
const predictions: Prediction[] = [];
for (const seed of seeds) predictions.push(...(await predictEachOther(seed)));

/** The judge: those of the outages that are listed as spared and really paged the twin. */
const listWronglySpared = (spared: readonly PastAlert[], twin: Life): PastAlert[] =>
  spared.filter((outage) => twin.pages.flat().some((paged) => overlaps(paged, outage)));

const listSpared = ({ source, replay }: Prediction): PastAlert[] =>
  source.alerts.filter(({ facts }) =>
    replay.outages.some(({ incident, outcome }) => incident === facts.key && outcome === 'spared'),
  );

const holds = ({ replay: { pages }, twin }: Prediction): boolean =>
  pages !== null && pages.least <= twin.pages.length && twin.pages.length <= pages.most;

test('an outage that really paged the twin is never listed as spared', () => {
  const wrong = predictions.flatMap((one) => listWronglySpared(listSpared(one), one.twin));
  expect(wrong.map(({ facts }) => facts.key)).toEqual([]);
  expect(predictions.flatMap(listSpared).length).toBeGreaterThan(predictions.length / 6);
});

test('the present settings replay to the pages that were sent', () => {
  const differing = predictions.filter(
    ({ source, replay }) => replay.pages?.before !== source.pages.length,
  );
  expect(differing.length).toBeLessThanOrEqual(predictions.length / 20);
});

test('nine ranges in ten hold the true count, and they are narrow', () => {
  const mean = (some: Prediction[], read: (one: Prediction) => number): number =>
    some.reduce((sum, one) => sum + read(one), 0) / some.length;
  const measure = (some: Prediction[]) => ({
    predictions: some.length,
    held: mean(some, (one) => Number(holds(one))),
    exact: mean(some, ({ replay: { pages } }) => Number(pages?.least === pages?.most)),
    width: mean(some, ({ replay: { pages } }) => (pages?.most ?? 0) - (pages?.least ?? 0)),
    truePages: mean(some, ({ twin }) => twin.pages.length),
    spared: some.flatMap(listSpared).length,
    withLeftOut: some.filter(({ replay }) => replay.leftOut.length > 0).length,
  });
  const all = measure(predictions);
  if (isLongRun) {
    const rows = KINDS.map(([kind]) => [
      kind,
      measure(predictions.filter((one) => one.kind === kind)),
    ]);
    process.stdout.write(`${JSON.stringify({ all, ...Object.fromEntries(rows) }, null, 1)}\n`);
  }
  expect(all.held).toBeGreaterThanOrEqual(0.9);
  expect(all.width).toBeLessThan(all.truePages / 3);
});

/** Gives the engine the stored rounds at their own times, whenever it would have asked. */
function feedStoredRounds({ closed }: Life, monitor: Monitor) {
  let state = initialState(1, {
    ...buildEngineConfig(monitor),
    mode: 'all',
    overlaps: false,
    lingerMs: 0,
  });
  const events = closed.flatMap(
    ({ id: round, openedAt, closedAt, members, votes }): EngineEvent[] => {
      const all = members.map(
        ({ region }) => votes.find((one) => one.region === region) ?? { ...votes[0]!, region },
      );
      return [
        { type: 'round.due', at: openedAt, round, members },
        { type: 'votes', at: closedAt, round, votes: all },
      ];
    },
  );
  return listIncidents(
    events.flatMap((event) => {
      const stepped = step(state, event);
      ({ state } = stepped);
      return stepped.effects;
    }),
  );
}

/** Lets the engine ask, but takes the target to be up wherever nobody looked. */
function hopeForTheBest({ rounds, monitor: { check, intervalMs } }: Life, monitor: Monitor) {
  const setup = {
    config: buildEngineConfig(monitor),
    rounds: judgeRounds(rounds, check, monitor.check),
    storedIntervalMs: intervalMs,
    nextTick: (afterMs: number) => nextTick(monitor.id, monitor.intervalMs, afterMs),
  };
  return finish(replayEdit(setup, { incidents: [], requestedAt: [] })).best;
}

test.each([feedStoredRounds, hopeForTheBest])(
  'the judge refuses the broken replay %o',
  (replay) => {
    const wrong = predictions
      .filter(({ kind }) => kind.startsWith('confirm'))
      .flatMap(({ source, twin }) => {
        const incidents = replay(source, twin.monitor);
        const spared = source.pages
          .flat()
          .filter((one) => !incidents.some((other) => overlaps(one, other)));
        return listWronglySpared(spared, twin);
      });
    if (isLongRun) process.stdout.write(`${replay.name}: ${wrong.length} wrongly spared\n`);
    expect(wrong.length).toBeGreaterThan(0);
  },
);
