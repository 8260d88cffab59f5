/** Open alerts go through a rolling upgrade, and then through a rollback. */
// @module-tag scenario
// @module-tag soak
import { because, createTestDatabase } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { Sql } from '../../packages/coordinator/test/support/database.ts';
import { startInboxes } from '../../packages/coordinator/test/support/inboxes.ts';
import { startNetwork } from '../support/network.ts';
import { Outages } from '../support/outages.ts';
import { COORDINATOR } from '../support/program.ts';
import { installOlder } from './install-older.ts';
import { NOT_BUILT, releasedProgram } from './program.ts';

const TWO = ['eu-west', 'us-east'];
const SETTINGS = { quorum: 'all', mode: 'all', interval: '5s', timeout: '5s' };
/** Each has its own phone and pager. `both` is a regional outage and an incident already, and `back` ends after the rollback. */
const IDS = ['db', 'edge', 'both', 'grows', 'back'];
const LETTERS = 'abcde';

const released = releasedProgram();
const network =
  released &&
  (await startNetwork({
    members: [...TWO, 'ap-south'].map((region) => ({ region, group: region })),
    databaseUrl: (await createTestDatabase()).url,
    coordinatorScript: released.coordinator,
  }));
const { phone, pager, texts, pages } = await startInboxes();

/** Without notices about the coordinators that come and go. */
function readInboxes(id: string) {
  const i = IDS.indexOf(id);
  return {
    texts: texts(i).flatMap(
      (text) =>
        /is up again|Resolved: \w+ is down|is down from|is down/.exec(
          text.includes(`${id} `) ? text : '',
        )?.[0] ?? [],
    ),
    pages: Object.entries(pages(LETTERS[i]!)).flatMap(([key, actions]) =>
      /^(warning\/)?[\da-f-]{36}$/.test(key) ? actions : [],
    ),
  };
}

test.skipIf(because(NOT_BUILT, network === null))(
  'nobody is paged again, and every page gets its recovery',
  async () => {
    const { api, databaseUrl } = network!;
    const sql = new Sql(databaseUrl);
    onTestFinished(() => sql.close());
    await api.call('PUT', '/v1/routing', { groupInterval: '0s' });
    for (const [i, id] of IDS.entries())
      for (const one of [phone(`sms-${id}`, i), pager(`pd-${id}`, LETTERS[i]!)])
        expect((await api.call('PUT', `/v1/channels/${one.id}`, one)).status).toBe(200);
    const outages = new Outages(network!);
    const watch = async (id: string, to = id, more = {}) => {
      const alerts = [{ notify: `sms-${to}` }, { notify: `pd-${to}` }];
      const target = await outages.watch(id, { ...SETTINGS, alerts, ...more });
      onTestFinished(() => target.close());
      await outages.verdictOf(id, 'up');
      return target;
    };
    const [db, edge, both, grows, back] = await Promise.all([
      watch('db'),
      watch('edge'),
      watch('both'),
      watch('grows'),
      watch('back'),
    ]);
    const app = await watch('app', 'db', { dependsOn: ['db'] });
    const texted = (id: string, count: number) =>
      until(`text ${count} about ${id}`, () => readInboxes(id).texts.length >= count);
    const ended = async (...ids: string[]) => {
      const isOpen = "ended_at is null and state #>> '{facts,monitor,id}' = any($1)";
      await until(
        `the end of ${ids.join()}`,
        async () => !(await sql.count('alert', isOpen, [ids])),
      );
      await until('its messages', async () => !(await sql.count('outbox_turn')));
    };

    for (const one of [edge, both, grows, back]) one.fail(TWO);
    for (const one of [db, app]) one.fail('all');
    for (const id of IDS) await texted(id, 1);
    both.fail('all');
    await texted('both', 2);

    const next = await network!.startReplica(COORDINATOR);
    await network!.coordinator.end('SIGTERM');
    await until('the new router', () => sql.count('alert', "state ? 'continuedAs'"));
    // Another old coordinator still decides monitors and sends messages.
    const old = await network!.startReplica(await installOlder(released!));
    await expect
      .poll(async () => (await fetch(`${old.api.url}/readyz`)).text())
      .toContain('8 of 16 shards');
    for (const one of [grows, back]) one.fail('all');
    for (const id of ['grows', 'back']) await texted(id, 2);
    for (const one of [db, app, edge, both, grows]) one.fail([]);
    await ended('db', 'app', 'edge', 'both', 'grows');

    const spread = ['is down from', 'is down', 'is up again'];
    expect(IDS.slice(0, -1).map(readInboxes)).toEqual([
      // The second trigger names the dependent, under the same key.
      { texts: ['is down', 'is up again'], pages: ['trigger trigger resolve'] },
      {
        texts: ['is down from', 'is up again'],
        pages: ['trigger resolve'],
      },
      {
        texts: spread,
        pages: ['trigger trigger resolve'],
      },
      { texts: spread, pages: ['trigger trigger resolve'] },
    ]);

    await next.process.end('SIGTERM');
    back.fail([]);
    await ended('back');
    expect(readInboxes('back')).toEqual({ texts: spread, pages: ['trigger trigger resolve'] });
  },
);
