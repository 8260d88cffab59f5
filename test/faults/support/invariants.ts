/**
 * Invariants that must hold after every fault scenario. All are checked from outside, through the
 * database, the API, the webhook, the processes and the offline verifier.
 */
import { execFile } from 'node:child_process';
import { mkdtemp, readFile, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { until } from '@trustmonitor/testkit/until';
import { expect } from 'vitest';
import { SELF_CHECK_CHANNEL } from '../../../packages/coordinator/src/recipients/channels/outbox-table.ts';
import { isLongRun } from '../../support/long-run.ts';
import { CLI } from '../../support/program.ts';
import { say, promisedMs } from './scale.ts';
import type { World } from './world.ts';

const run = promisify(execFile);

const STEADY_LIMIT_MS = promisedMs(60_000);
/** Each CLI run takes half a second, so larger sets of incidents are sampled evenly. */
const VERIFIED_AT_MOST = isLongRun ? 8 : 2;
const MEMORY_MB_AT_MOST = 100;
/** In its first half hour the coordinator learns a baseline for each monitor and region. */
const MEMORY_MB_OF_MONITOR = 0.01;
const DESCRIPTORS_AT_MOST = 30;

/** Memory and open descriptors of each process of the network. */
export type Footprint = ReadonlyMap<string, { readonly rssMb: number; readonly open: number }>;

export async function footprint({ network }: Pick<World, 'network'>): Promise<Footprint> {
  const found = new Map<string, { rssMb: number; open: number }>();
  for (const [name, { pid }] of network.running) {
    const status = await readFile(`/proc/${pid}/status`, 'utf8').catch(() => '');
    const open = await readdir(`/proc/${pid}/fd`).catch(() => []);
    const kb = /VmRSS:\s+(\d+) kB/.exec(status)?.[1];
    if (kb !== undefined) found.set(name, { rssMb: Number(kb) / 1024, open: open.length });
  }
  return found;
}

/** Waits for verdicts to match the ground truth, then checks I1 to I7, and I11. */
export async function expectInvariants(
  world: World,
  fault: string,
  before: Footprint,
  steadyLimitMs = STEADY_LIMIT_MS,
): Promise<void> {
  const healedAt = performance.now();
  await becomesSteady(world, steadyLimitMs);
  const seconds = ((performance.now() - healedAt) / 1_000).toFixed(1);
  await expectStoredOnce(world);
  await expectOneIncident(world);
  const rounds = await expectTruth(world);
  const sent = await expectNotified(world);
  await expectHeard(world);
  await expectFenced(world);
  const verified = await expectVerified(world);
  await expectBounded(world, before);
  say(
    fault,
    `I1-I7 and I11 hold; steady ${seconds} s after healing; ${rounds} rounds, ` +
      `${sent} messages, ${verified} incidents verified`,
  );
}

/** I7: within 60 s of healing, all verdicts match the ground truth and there is no backlog. */
async function becomesSteady(
  { network: { api }, truth, sql }: World,
  limitMs: number,
): Promise<void> {
  await until(
    'the network to be steady',
    async () => {
      const agents = (await api.agents()).data;
      expect(
        agents.filter((agent) => agent.state !== 'alive' || (agent.spooledBatches ?? 0) > 20),
        'agents that are lost or behind',
      ).toEqual([]);
      const states = await sql.rows<{ monitor: string; verdict: string }>(
        'select monitor, verdict from monitor_state',
      );
      const verdicts = new Map(states.map(({ monitor, verdict }) => [monitor, verdict]));
      const isTrue = (id: string) => verdicts.get(id) === (truth.isDown(id) ? 'down' : 'up');
      expect(
        truth.monitors.find((id) => !isTrue(id)),
        'a wrong verdict',
      ).toBeUndefined();
      return true;
    },
    limitMs,
  );
}

/** I1: agents number their batches from 1, and delete a batch only on its receipt. */
async function expectStoredOnce({ sql, regions }: World): Promise<void> {
  const ends = await until(
    'batches of all agents that follow each other without a gap',
    async () => {
      const chains = await sql.rows<{ agent: string; n: number; last: number; distinct: number }>(
        `select agent, count(*)::int as n, max(seq)::int as last, count(distinct seq)::int as distinct
         from batch group by agent`,
      );
      const whole = chains.every(({ n, last, distinct }) => n === last && distinct === last);
      return whole && chains.length >= regions.length ? chains : null;
    },
  );
  expect(ends.length).toBeGreaterThanOrEqual(regions.length);
  // A test file must end within an hour: older results are packed into blocks, and would look lost.
  const missing = await sql.rows(
    `select b.agent, b.seq, octet_length(b.leaf_hashes) / 32 as sealed, count(r.*) as stored
       from batch b left join any_result r on r.batch = b.digest
      group by b.digest having count(r.*) <> octet_length(b.leaf_hashes) / 32`,
  );
  expect(missing, 'batches whose results are not all there').toEqual([]);
}

/** I2: a monitor's incidents never overlap. */
async function expectOneIncident({ sql }: World): Promise<void> {
  const doubled = await sql.rows(
    `select * from (select id, monitor, opened_at, lag(coalesce(resolved_at, 'infinity'))
                      over (partition by monitor order by opened_at) as before from incident) i
      where opened_at < before`,
  );
  expect(doubled, 'incidents of one monitor at once').toEqual([]);
}

/** I4: every `up` or `down` verdict was true at some time during its round. */
async function expectTruth({ sql, truth }: World): Promise<number> {
  const rounds = await sql.rows<{ monitor: string; verdict: string; from: number; to: number }>(
    `select monitor, verdict, (extract(epoch from opened_at) * 1000)::float8 as from,
            (extract(epoch from closed_at) * 1000)::float8 as to from any_round`,
  );
  const known = new Set(truth.monitors);
  const false_ = rounds.filter(
    ({ monitor, verdict, from, to }) =>
      known.has(monitor) &&
      (verdict === 'down' || verdict === 'up') &&
      !truth.was(monitor, verdict, from, to),
  );
  expect(false_, 'rounds that say what was not so').toEqual([]);
  const unfounded = await sql.rows(
    `select i.id, i.monitor from incident i
      where i.kind = 'down' and not exists (
        select from round r where r.monitor = i.monitor and r.verdict = 'down'
           and r.closed_at <= i.opened_at + interval '1 second')`,
  );
  expect(unfounded, 'incidents without a round that was down').toEqual([]);
  return rounds.length;
}

/**
 * Incidents without exactly one `opened` notification and, if resolved, one `resolved`. Flapping
 * monitors get a flapping notification instead, and an outage that was paged from memory is not paged again.
 * One that was over when cut-off agents reported it must be named in the message about the gap instead.
 */
const WRONGLY_NOTIFIED = `
  select i.id, i.monitor, i.resolved_at, o.types
    from incident i left join lateral (
      select array_agg(sent.one ->> 'type' order by number, sent.n) filter
               (where sent.one ->> 'type' in ('incident.opened', 'incident.resolved')) as types
        from outbox
       cross join lateral jsonb_array_elements(
               coalesce(payload -> 'alerts', jsonb_build_array(payload))) with ordinality
               as sent (one, n)
       where (incident = i.id or incidents @> array[i.id])
         and sent.one ->> 'incident' = i.id::text) o on true
   where o.types is distinct from case when i.resolved_at is null
           then array['incident.opened'] else array['incident.opened', 'incident.resolved'] end
     and not (exists (select from carried_alert c where c.incident = i.id)
              and (i.resolved_at is null or 'incident.resolved' = any(coalesce(o.types, '{}'))))
     and not (o.types is null and exists (
           select from outbox, jsonb_array_elements(coalesce(payload -> 'alerts', jsonb_build_array(payload))) as sent,
                       jsonb_array_elements(sent #> '{findings,outages}') as found
            where found ->> 'monitor' = i.monitor
              and i.opened_at between (found ->> 'since')::timestamptz and (found ->> 'until')::timestamptz + interval '1 minute'))
     and not exists (select from alert where key = 'flapping/' || i.monitor)`;

/** I5: one notification is delivered for each opening and each resolution. */
export async function expectNotified({ sql, receiver }: World): Promise<number> {
  // Grouped notifications wait for up to 10 s.
  await until('every incident to be notified once', async () => {
    const wrong = await sql.rows(WRONGLY_NOTIFIED);
    expect(wrong).toEqual([]);
    return true;
  });
  const messages = await until('all messages to arrive', async () => {
    // A self-check that a fault cut short leaves its message, which goes to no receiver.
    const queued = await sql.rows<{ id: string }>(
      'select id, channel, payload from outbox where channel <> $1',
      [SELF_CHECK_CHANNEL],
    );
    const arrived = new Set(receiver.received.map(({ headers }) => headers['webhook-id']));
    expect(queued.filter(({ id }) => !arrived.has(id))).toEqual([]);
    return queued;
  });
  return messages.length;
}

/** The guarantee of docs/reliability.md, for the scenarios' interval of a second. */
const GUARANTEE_MS = 122_000;

/** I11: after I5, every incident and every gap has reached the channel. */
async function expectHeard({ sql, truth }: World): Promise<void> {
  for (const { id, fromMs, toMs } of truth.outages()) {
    if (toMs - fromMs <= GUARANTEE_MS) continue;
    await until(`a message about the outage of ${id}, or about a gap`, async () => {
      const heard = await sql.rows(
        `select from incident
          where monitor = $1 and opened_at < $3 and coalesce(resolved_at, 'infinity') > $2
         union all
         select from notice where topic = 'monitoring.gap' and began_at < $3 and ended_at > $2`,
        [id, new Date(fromMs), new Date(toMs)],
      );
      return heard.length > 0 ? true : null;
    });
  }
}

/**
 * I6: a coordinator that outlived its lease would have produced overlapping rounds. An undecided round leaves its time to a
 * repeated one. A round that was asked ahead can open and close in the millisecond in which the next one opens.
 */
export async function expectFenced({ sql }: World): Promise<void> {
  const overlapping = await sql.rows(
    `select * from (select monitor, id, opened_at, closed_at, lag(id) over earlier as other, lag(closed_at) over earlier as before
                      from any_round one
                     where verdict <> 'unknown' or monitor not in (select monitor from any_round where id::text like '%-7fff-bfff-%')
                    window earlier as (partition by monitor order by opened_at, closed_at)) r
      where opened_at < before`,
  );
  expect(overlapping, 'rounds of one monitor at once').toEqual([]);
}

/** I3: evidence verifies offline with the CLI, as a third party would run it. */
export async function expectVerified({ sql, network, verified }: World): Promise<number> {
  const all = (await sql.rows<{ id: string }>('select id from incident order by id')).filter(
    ({ id }) => !verified.has(id),
  );
  const step = Math.max(1, all.length / VERIFIED_AT_MOST);
  const chosen = Array.from({ length: Math.min(all.length, VERIFIED_AT_MOST) }, (_, i) => {
    return all[Math.floor(i * step)]!.id;
  });
  const folder = await mkdtemp(join(tmpdir(), 'tm-faults-bundles-'));
  try {
    for (const id of chosen) {
      const file = join(folder, `${id}.json`);
      await writeFile(file, await network.api.evidence(id));
      await run(process.execPath, [CLI, 'verify', file, '--root', network.rootFile], {
        env: { PATH: process.env['PATH'] },
      });
      verified.add(id);
    }
  } finally {
    await rm(folder, { recursive: true });
  }
  return chosen.length;
}

/** I7: resource use is bounded in processes that ran both before and after the fault. */
async function expectBounded(world: World, before: Footprint): Promise<void> {
  const mostMb = MEMORY_MB_AT_MOST + MEMORY_MB_OF_MONITOR * world.truth.monitors.length;
  for (const [name, now] of await footprint(world)) {
    const then = before.get(name);
    if (then === undefined) continue;
    expect(now.rssMb - then.rssMb, `MB that ${name} grew`).toBeLessThan(mostMb);
    expect(now.open - then.open, `descriptors that ${name} keeps`).toBeLessThan(
      DESCRIPTORS_AT_MOST,
    );
  }
}
