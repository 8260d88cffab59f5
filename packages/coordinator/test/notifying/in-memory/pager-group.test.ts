/** What a pager gets of a group that began without the database. */
import { until } from '@trustmonitor/testkit/until';
import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { startCuttableNetwork } from '../../support/cuttable-network.ts';
import { failAt } from '../../support/fail-at.ts';
import { startInboxes } from '../../support/inboxes.ts';
import { callOk } from '../../support/sources.ts';

const { network, proxy, copied } = await startCuttableNetwork();
const { api, sql } = network;
const inboxes = await startInboxes();
beforeEach(() => network.showLogsOnFailure());
const put = (id: string, fields: object) =>
  callOk(api, 'PUT', `/v1/channels/${id}`, { id, ...fields });

interface Trigger {
  readonly summary: string;
  readonly custom_details: Record<string, string>;
}

test.for([
  ['after its return', 'a'],
  ['before its return', 'b'],
] as const)(
  'a group that began without the database is one alert at a pager, which outlasts a first recovery %s',
  async ([when, letter]) => {
    const [pager, hook] = [`pager-${letter}`, `hook-${letter}`];
    const [first, ...rest] = [1, 2, 3, 4].map((n) => `${letter}${n}`) as [string, ...string[]];
    const key = `outage.unrecorded/${first}`;
    await put(pager, inboxes.pager(pager, letter));
    await put(hook, inboxes.webhook(hook));
    await callOk(api, 'PUT', '/v1/routing', { notify: [pager, hook], groupInterval: '0s' });
    for (const id of [first, ...rest]) {
      network.voteAll(id, 'up');
      await api.create(id);
      await api.verdict(id, 'up');
    }
    // The pager also gets notices, and what earlier tests have left.
    const listTriggers = () =>
      inboxes.receiver.messages
        .map(({ body }) => body as { dedup_key?: string; payload?: Trigger })
        .filter(({ payload }) => new RegExp(`^${letter}\\d is `).test(payload?.summary ?? ''));
    const findTrigger = () => listTriggers().at(-1)?.payload;
    const listActions = () =>
      Object.entries(inboxes.pages(letter)).filter(([one]) =>
        listTriggers().some(({ dedup_key: own }) => own === one),
      );
    const countNotices = () =>
      sql.count('notice', "topic = 'outage.unrecorded' and subject = $1 and ended_at is null", [
        first,
      ]);
    const isPassedOn = () =>
      /^.[234] is down, and 2 monitors with it: [^:]+$/.test(findTrigger()?.summary ?? '');
    await copied();

    proxy.cut();
    onTestFinished(() => proxy.restore());
    const fault = failAt(`192.0.2.${letter === 'a' ? 21 : 22}`);
    network.behave(first, fault);
    await until('the page', findTrigger);
    for (const id of rest) network.behave(id, fault);
    await until('all members', () => findTrigger()?.summary.includes('3 monitors with it'));
    expect(findTrigger()).toMatchObject({ severity: 'critical' });
    expect(findTrigger()!.custom_details['Also down']!.split(', ').toSorted()).toEqual(rest);

    if (when === 'before its return') {
      network.voteAll(first, 'up');
      await until('the key to be passed on', async () => {
        await network.fastForwardUnstored(5_000);
        return isPassedOn();
      });
    }
    proxy.restore();
    for (const id of rest) await api.incidentOf(id, 'open');
    if (when === 'after its return') {
      await api.incidentOf(first, 'open');
      await until('its notice', countNotices);
      network.voteAll(first, 'up');
      await network.fastForwardUntil('the key to be passed on', isPassedOn);
    }
    await until('the pager among those who know', async () => {
      const path = `/v1/alerts?monitor=${rest[0]}`;
      const { data } = await api.get<{ data: { whoKnows: { text: string } }[] }>(path);
      return data.some(({ whoKnows }) => whoKnows.text.includes(pager));
    });
    await network.fastForwardUntil(
      'the end of its notice',
      async () => (await countNotices()) + (await sql.count('outbox_turn')) === 0,
    );
    expect(listActions()).toEqual([[key, expect.stringMatching(/^(trigger ?)+$/)]]);

    for (const id of rest) network.voteAll(id, 'up');
    await network.fastForwardUntil('the end', () =>
      inboxes.pages(letter)[key]?.endsWith('resolve'),
    );
    expect(listActions().map(([one]) => one)).toEqual([key]);
  },
);
