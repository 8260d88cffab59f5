// Lets a month pass. Every vote comes from an agent's check: the clock jumps by one interval, and waits for the checks.
// Intervals are long where the pictures show days, and short where they show minutes.
import { DAY_MS, HOUR_MS, MINUTE_MS } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { nextTick } from '../../packages/coordinator/src/core/rounds/schedule.ts';
import { SHORTEST_JUMP_MS } from './clock.mjs';
import { PEOPLE, SERVICES, outageAt } from './shop.mjs';

const POLL_MS = 250;
/** A jump from later in a minute could skip the next one. */
const LATEST_JUMP_MS = 42_000;
const wait = (what, look) => until(what, look, 120_000, POLL_MS);

export async function runMonth(world) {
  const { shop, clock } = world;
  await setUpTeam(world);
  const paces = listPaces(shop);
  const seen = { intervals: new Map(), deployed: new Set(), open: new Set() };
  for (let shown = null; clock.now() < shop.endMs;) {
    await setIntervals(world, paces, seen.intervals);
    await deploy(world, seen.deployed);
    await awaitQuiet(world, seen.intervals);
    if (Math.min(...seen.intervals.values()) === MINUTE_MS && (await fillMinute(world))) continue;
    const nowMs = clock.now();
    const changes = paces.map(({ fromMs }) => fromMs - nowMs).filter((inMs) => inMs > 0);
    const jumpMs = Math.max(SHORTEST_JUMP_MS, Math.min(...seen.intervals.values(), ...changes));
    clock.jump(jumpMs);
    const jumpedMs = clock.now();
    await awaitChecks(world, (id) => jumpedMs - seen.intervals.get(id));
    await respond(world, seen.open);
    const hour = new Date(jumpedMs).toISOString().slice(0, 13);
    if (hour !== shown) process.stdout.write(`${hour}:00\n`);
    shown = hour;
  }
}

/** Of those that apply to a monitor, the shortest interval counts. */
function listPaces({ endMs, outages }) {
  return [
    { intervalMs: 12 * HOUR_MS, fromMs: 0 },
    { intervalMs: 15 * MINUTE_MS, fromMs: endMs - DAY_MS - HOUR_MS },
    { intervalMs: MINUTE_MS, fromMs: endMs - 22 * MINUTE_MS },
    ...outages.map(({ id, fromMs, untilMs }) => ({
      id,
      intervalMs: 2 * MINUTE_MS,
      fromMs: fromMs - 2 * MINUTE_MS,
      untilMs: untilMs + 3 * MINUTE_MS,
    })),
  ];
}

async function setUpTeam({ call, clock }) {
  for (const { email, name, password } of PEOPLE) {
    const { url } = await call('POST', '/v1/users', { email, name, roles: [{ role: 'admin' }] });
    await call('POST', '/v1/session/join', { link: url.split('#join=')[1], password });
  }
  const mondayMs = clock.now() - (((new Date(clock.now()).getUTCDay() + 6) % 7) + 7) * DAY_MS;
  await call('POST', '/v1/apply', {
    monitors: [],
    rotations: [
      {
        id: 'primary',
        name: 'Primary',
        timezone: 'UTC',
        people: PEOPLE.map(({ email }) => email),
        start: `${new Date(mondayMs).toISOString().slice(0, 10)}T09:00`,
      },
    ],
    personalChannels: PEOPLE.map(({ email }, i) => ({
      id: `mail-${i}`,
      person: email,
      by: 'mail',
      to: email,
    })),
    routing: {
      notify: ['rotation:primary'],
      escalate: [{ after: '10m', notify: ['rotation:primary/next', 'ops-mail'] }],
    },
  });
}

async function setIntervals(world, paces, intervals) {
  const { call, shop, clock } = world;
  const nowMs = clock.now();
  const monitors = SERVICES.flatMap(({ id, name, group, host, path }) => {
    const own = paces.filter(
      (one) => (one.id ?? id) === id && one.fromMs <= nowMs && nowMs < (one.untilMs ?? Infinity),
    );
    const intervalMs = Math.min(...own.map((one) => one.intervalMs));
    if (intervals.get(id) === intervalMs) return [];
    intervals.set(id, intervalMs);
    return {
      id,
      name,
      group,
      labels: { service: id },
      url: `https://${host}:${shop.ports.services[id]}${path}`,
      http: { tls: { ca: shop.tls.ca } },
      ipFamily: 'ipv4',
      interval: `${intervalMs / MINUTE_MS}m`,
      mode: 'all',
      ...(id === 'checkout' && { slo: { target: 99.9 } }),
    };
  });
  if (monitors.length === 0) return;
  await call('POST', '/v1/apply', { monitors });
  await awaitChecks(world, (id) => (monitors.some((one) => one.id === id) ? nowMs : 0));
}

async function deploy({ call, shop, clock }, deployed) {
  for (const { id, release, fromMs } of shop.outages) {
    if (release === undefined || deployed.has(release)) continue;
    if (clock.now() < fromMs - 2 * MINUTE_MS) continue;
    deployed.add(release);
    await call('POST', '/v1/deployments', { service: id, version: release });
  }
}

/**
 * The open incident's chart has a point for each minute, but a jump is longer than one. Returns whether it had to wait
 * for the next minute, or to check in this one.
 */
async function fillMinute({ call, shop, clock }) {
  const path = `/v1/monitors/${shop.outages.at(-1).id}`;
  const isLate = () => clock.now() % MINUTE_MS > LATEST_JUMP_MS;
  const wasLate = isLate();
  await wait('the next minute', () => !isLate());
  const minuteMs = clock.now() - (clock.now() % MINUTE_MS);
  const isChecked = async () => Date.parse((await call('GET', path)).lastRoundAt) >= minuteMs;
  if (await isChecked()) return wasLate;
  await call('POST', `${path}/check`);
  return wait('a check in this minute', isChecked);
}

/** A jump would void a round that is open, so each monitor's next round must still lie ahead. */
const awaitQuiet = ({ call, clock, targets }, intervals) =>
  wait('a moment without checks', async () => {
    const { data } = await call('GET', '/v1/monitors');
    const dueMs = data.map(({ id, lastRoundAt }) =>
      nextTick(id, intervals.get(id), Date.parse(lastRoundAt)),
    );
    return targets.idleMs() > 400 && Math.min(...dueMs) > clock.now() + 200;
  });

/** Until each monitor was checked after its time, and its incident is open or over as its service is. */
function awaitChecks({ call, shop, clock }, afterMs) {
  const beganMs = clock.now();
  return wait('the checks', async () => {
    const { data } = await call('GET', '/v1/monitors');
    return data.every(({ id, lastRoundAt, openIncident }) => {
      const isConfirming = outageAt(shop, id, beganMs) && !openIncident;
      return Date.parse(lastRoundAt) > afterMs(id) && !isConfirming;
    });
  });
}

/** Waits for the witnesses and the alerts of what has opened or ended. The person on call acknowledges in two minutes. */
async function respond({ call, clock }, open) {
  const { data } = await call('GET', '/v1/incidents?limit=2');
  for (const { id, state, openedAt, acknowledged } of data) {
    const isOpen = state === 'open';
    if (isOpen !== open.has(id)) {
      open[isOpen ? 'add' : 'delete'](id);
      await wait('evidence and alerts', async () => {
        const { records, timeline } = await call('GET', `/v1/incidents/${id}`);
        const isSent = ({ type, state: delivery, at }) =>
          type === 'notified' && delivery === 'delivered' && at >= records.at(-1).recordedAt;
        return records.every(({ log }) => log !== null) && timeline.some(isSent);
      });
    }
    if (!isOpen || acknowledged || clock.now() < Date.parse(openedAt) + 2 * MINUTE_MS) continue;
    const [{ now }] = (await call('GET', '/v1/on-call')).data;
    const { email, password } = PEOPLE.find((one) => one.email === now.people[0].email);
    const asPerson = await call('POST', '/v1/session/password', { email, password });
    await asPerson('POST', `/v1/alerts/${id}/ack`, { note: 'Looking into it', group: false });
  }
}

/** Charts are drawn from sums, which are made in the background. */
export async function awaitHistory(world) {
  const { call, clock } = world;
  await fillMinute(world);
  const from = new Date(clock.now() - 2 * MINUTE_MS).toISOString();
  return wait('the latest minutes', async () => {
    const { buckets } = await call('GET', `/v1/monitors/checkout/history?step=1m&from=${from}`);
    return buckets.some(({ regions }) => Object.values(regions).some(Boolean));
  });
}
