// The CPU time of the router's turn with many open alerts, without the database.
//
//     npm run bench -- router [--alerts 20000]
//
// Each kind of alert is timed in a turn without events, in one with an event, and in one after the routing rules change.
import { parseArgs } from 'node:util';
import { NO_ALERTS, Router } from '@trustmonitor/alerting/routing';

const { values } = parseArgs({ options: { alerts: { type: 'string', default: '20000' } } });
const COUNT = Number(values.alerts);
const SWEEP_MS = 5_000;
const SAMPLES = 7;

const OUTAGE = { kind: 'incident', verdict: 'down', regionsDown: ['eu', 'us'] };
const SHAPES = {
  'alerts of a source': () => ({
    kind: 'warning',
    verdict: null,
    regionsDown: [],
    source: 'prometheus',
  }),
  'separate outages': () => OUTAGE,
  'faults of 20 monitors': (i) => ({
    ...OUTAGE,
    signs: [{ reason: 'address', place: `host-${Math.floor(i / 20)}`, failure: '502' }],
  }),
  'outages with a dependency': () => ({ ...OUTAGE, dependsOn: ['db'] }),
};

function writeFacts(i, shape) {
  const monitor = { id: `m${i}`, group: null, labels: {}, teams: [] };
  return {
    key: `a${i}`,
    monitor,
    severity: 'critical',
    dependsOn: [],
    settleMs: 65_000,
    alerts: null,
    ...shape(i),
  };
}

/** A coordinator reads this again for each turn. */
const writeConfig = (all) => ({
  version: '1',
  tree: { notify: ['chat', 'pager'], remindEveryMs: 14_400_000 },
  channels: new Map([
    ['chat', { maxItems: 100, perGroup: 'summary' }],
    ['pager', { maxItems: 20, isPaging: true }],
  ]),
  subjects: new Map(
    all
      .filter(({ source }) => source === undefined)
      .map(({ monitor, dependsOn }) => [
        monitor.id,
        { revision: '1', life: 'watched', monitor, dependsOn, settleMs: 65_000, alerts: null },
      ]),
  ),
  unknown: new Set(),
  silences: [],
  regionsOut: new Map(),
  mutesOf: () => [],
});

function measure(shape) {
  const all = Array.from({ length: COUNT + SAMPLES }, (_, i) => writeFacts(i, shape));
  const events = all.map((facts, i) => ({ id: i + 1, step: 'opened', facts }));
  const router = new Router();
  let [state, atMs] = [NO_ALERTS, Date.parse('2026-01-07T12:00Z')];
  const takeTurn = (news, version = '1') => {
    const turn = router.turn(
      state,
      { atMs: (atMs += SWEEP_MS), news },
      { ...writeConfig(all), version },
    );
    const slicesMs = [];
    for (let next; !next?.done;) {
      const before = process.cpuUsage();
      next = turn.next();
      const { user, system } = process.cpuUsage(before);
      slicesMs.push((user + system) / 1_000);
      state = next.value?.state ?? state;
    }
    return slicesMs;
  };
  const sum = (ms) => ms.reduce((a, b) => a + b);
  const median = (turn) =>
    Array.from({ length: SAMPLES }, (_, i) => sum(turn(i))).sort((a, b) => a - b)[SAMPLES >> 1];
  takeTurn(events.slice(0, COUNT));
  for (let i = 0; i < 4; i++) takeTurn([]);
  // Until the summaries are sent.
  atMs += 600_000;
  for (let i = 0; i < 4; i++) takeTurn([]);
  const sweep = median(() => takeTurn([]));
  const event = median((i) => takeTurn([events[COUNT + i]]));
  const edit = takeTurn([], '2');
  return {
    sweep,
    'one event': event,
    'new settings': sum(edit),
    'its longest slice': Math.max(...edit),
  };
}

for (const [name, shape] of Object.entries(SHAPES)) {
  const figures = Object.entries(measure(shape)).map(([what, ms]) => `${what} ${ms.toFixed(0)} ms`);
  process.stdout.write(`${name}: ${figures.join(', ')}\n`);
}
