/** An incident opens on a failure from before a gap and one from after it. The agents' late results begin in between. */
import type { IncidentPredicate } from '@trustmonitor/protocol';
import { beforeEach, expect, test } from 'vitest';
import { testNetwork, THREE } from '../../../../coordinator/test/support/network.ts';
import { StandingAgent } from '../../../../coordinator/test/support/standing-agent.ts';
import { expectVerified } from '../../../../coordinator/test/support/verify.ts';
import { tm } from '../../support/harness.ts';

const network = await testNetwork(THREE, { movesClock: true, hasLog: true });
const { sql, keys } = network;
const agents = network.agents.map((one) => new StandingAgent(one));
await network.start();
beforeEach(() => network.showLogsOnFailure());

const passUntil = (what: string, look: () => Promise<unknown> | boolean) =>
  network.fastForwardUntil(what, async () => {
    await Promise.all(agents.map((one) => one.beat()));
    return look();
  });

const run = async (...args: string[]) =>
  tm(['log', ...args, '--url', network.api.url], { env: { TM_TOKEN: await network.token() } });
const audit = () => run('audit', '--root', keys.rootFile);

async function readOpening(id: string): Promise<IncidentPredicate['rounds']> {
  const [row] = await sql.rows<{ payload: string }>(
    "select envelope ->> 'payload' as payload from record where incident = $1 and step = 'open'",
    [id],
  );
  const statement = Buffer.from(row!.payload, 'base64').toString();
  return (JSON.parse(statement) as { predicate: IncidentPredicate }).predicate.rounds;
}

/**
 * Release 0.10.0 never looked at the former opening. Today's code does as it did while the stored copy of that record
 * dates its rounds in the future. Returns a function that restores the copy.
 */
async function hideOpening(id: string): Promise<() => Promise<unknown>> {
  const [row] = await sql.rows<{ digest: Buffer; envelope: { payload: string } }>(
    "select digest, envelope from record where incident = $1 and step = 'open'",
    [id],
  );
  const { digest, envelope } = row!;
  const store = (payload: string) =>
    sql.rows('update record set envelope = $2 where digest = $1', [
      digest,
      { ...envelope, payload },
    ]);
  let statement = Buffer.from(envelope.payload, 'base64').toString();
  for (const { openedAt } of await readOpening(id))
    statement = statement.replaceAll(openedAt, '2100-01-01T00:00:00.000Z');
  await store(Buffer.from(statement).toString('base64'));
  return () => store(envelope.payload);
}

/** Returns the incident, and its first signed failure. */
async function liveThroughGap(monitor: string, { isAsReleased = false } = {}) {
  network.voteAll(monitor, 'up');
  const pace = { interval: '30s', timeout: '9s', confirm: { rounds: 2, after: '10s' } };
  await network.api.create(monitor, pace);
  await passUntil('standing jobs', () =>
    agents.every(({ jobs }) => jobs.some((one) => one.monitor === monitor)),
  );
  network.voteAll(monitor, 'down');
  await passUntil('one failure', () =>
    sql.count('monitor_state', "monitor = $1 and state -> 'streak' <> 'null'", [monitor]),
  );
  await network.stop();
  const failedAtMs = Date.now();
  // Three ticks within the gap, of which the first passes.
  const { everyMs, offsetMs } = agents[0]!.jobs.find((one) => one.monitor === monitor)!;
  const tickMs = Math.ceil((failedAtMs + 50_000 - offsetMs) / everyMs) * everyMs + offsetMs;
  await network.fastForwardUnstored(tickMs + everyMs + 22_000 - Date.now());
  const see = (id: string, atMs: number) => (id === monitor && atMs >= tickMs ? 'down' : 'up');
  for (const fromMs of [tickMs - everyMs, tickMs, tickMs + everyMs])
    for (const agent of agents) agent.repeat({ fromMs, toMs: fromMs + 1_000 }, see);
  await network.start();
  await passUntil('the incident', () => sql.count('incident', 'monitor = $1', [monitor]));
  const { id } = await network.api.incidentOf(monitor, 'open');
  const firstAt = (await readOpening(id))[0]!.openedAt;
  expect(Date.parse(firstAt)).toBeLessThan(failedAtMs);
  const restore = isAsReleased ? await hideOpening(id) : undefined;
  for (const agent of agents) await agent.deliver();
  await passUntil('the late rounds', async () => (await sql.count('late_round')) === 0);
  await restore?.();
  network.voteAll(monitor, 'up');
  await passUntil(
    'the recovery',
    async () => !(await sql.count('incident', 'resolved_at is null')),
  );
  await witnessed();
  return { id, firstAt };
}

async function witnessed(): Promise<void> {
  const size = await sql.rows<{ size: string }>('select max(idx) + 1 as size from log_entry');
  await passUntil('a checkpoint', () =>
    sql.count('checkpoint', 'cosigned is not null and size >= $1', [size[0]!.size]),
  );
}

test('late results do not move a start past a signed failure', async () => {
  const { id, firstAt } = await liveThroughGap('kept');
  expect((await readOpening(id))[0]!.openedAt).toBe(firstAt);
  const { stdout, code } = await audit();
  expect(code, stdout).toBe(0);
});

test('a log in which they did passes its audit once that is declared, and says so', async () => {
  const { id, firstAt } = await liveThroughGap('moved', { isAsReleased: true });
  expect((await audit()).stdout).toMatch(/leave out a signed failure.*log continue/s);

  const declare = async () => {
    const { stderr } = await run('continue');
    // The command goes on to look for a gap.
    expect(stderr).toContain('no entries are missing');
    return stderr;
  };
  expect(await declare()).toContain(`incident ${id} of moved`);
  expect(await declare()).not.toContain(id);
  await witnessed();
  const { stdout, code } = await audit();
  expect(code, stdout).toBe(0);
  expect(stdout).toContain(`declared: ${id} began at ${firstAt}`);
  await expectVerified(network, id);
});
